import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/** Makes a compacted topic, writes three transactions of which one is aborted, and prints what is read. */
class Ledger {
  public static void main(String[] args) throws Exception {
    var topic = args[1];
    var config = new Properties();
    config.put("bootstrap.servers", args[0]);
    try (var admin = Admin.create(config)) {
      var compacted = new NewTopic(topic, 1, (short) 3).configs(Map.of("cleanup.policy", "compact"));
      admin.createTopics(List.of(compacted)).all().get();
      var described = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
      if (described.partitions().get(0).replicas().size() != 3) throw new IllegalStateException(described.toString());
    }
    config.put("transactional.id", topic);
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      for (var word : List.of("first", "aborted", "last")) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, word, word)).get();
        if (word.equals("aborted")) producer.abortTransaction();
        else producer.commitTransaction();
      }
    }
    config.putAll(Map.of("group.id", topic, "auto.offset.reset", "earliest", "isolation.level", "read_committed"));
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (true)
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          System.out.println("read " + record.value());
          if (record.value().equals("last")) return;
        }
    }
  }
}
