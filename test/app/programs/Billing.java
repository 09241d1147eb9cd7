import java.time.Duration;
import java.util.*;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/** Writes an invoice for each order, with Kafka's own client. */
class Billing {
  public static void main(String[] args) throws Exception {
    var config = new Properties();
    config.put("bootstrap.servers", args[0]);
    config.put("group.id", "billing");
    config.put("enable.auto.commit", "false");
    config.put("auto.offset.reset", "earliest");
    try (var orders = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        var invoices = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      orders.subscribe(List.of("orders"));
      while (true) {
        var sent = new ArrayList<Future<RecordMetadata>>();
        for (var order : orders.poll(Duration.ofMillis(100)))
          sent.add(invoices.send(new ProducerRecord<>("invoices", order.key(), "invoice for " + order.value())));
        for (var invoice : sent) invoice.get();
        if (!sent.isEmpty()) orders.commitSync();
      }
    }
  }
}
