import java.time.Duration;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Members of a group, who read the topic of the group's name, and say what they are given and what they read. Standard
 * input has the orders: `start NAME consumer|eager|cooperative`, `stop NAME` and `describe`; its end ends the program.
 */
class Members {
  public static void main(String[] args) throws Exception {
    var config = new Properties();
    config.put("bootstrap.servers", args[0]);
    config.put("group.id", args[1]);
    config.put("auto.offset.reset", "earliest");
    var running = new ConcurrentHashMap<String, Thread>();
    var input = new Scanner(System.in);
    try (var admin = Admin.create(config)) {
      while (input.hasNextLine()) {
        var words = input.nextLine().split(" ");
        if (words[0].equals("start")) {
          var thread = new Thread(() -> consume(words[1], words[2], config, running));
          running.put(words[1], thread);
          thread.start();
        } else if (words[0].equals("stop")) running.remove(words[1]).join();
        else {
          var group = admin.describeConsumerGroups(List.of(args[1])).all().get().get(args[1]);
          say("group " + group.type() + " " + group.groupState() + " " + group.members().size());
        }
      }
    }
    for (var name : running.keySet()) running.remove(name).join();
  }

  static void consume(String name, String protocol, Properties common, Map<String, Thread> running) {
    var config = new Properties();
    config.putAll(common);
    if (protocol.equals("consumer")) config.put("group.protocol", "consumer");
    else {
      var assignor = protocol.equals("eager") ? RangeAssignor.class : CooperativeStickyAssignor.class;
      config.put("partition.assignment.strategy", assignor.getName());
      config.put("heartbeat.interval.ms", "200");
    }
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      var topic = common.getProperty("group.id");
      if (protocol.equals("consumer")) consumer.subscribe(new SubscriptionPattern("(no-such-topic|" + topic + ")"));
      else consumer.subscribe(List.of(topic));
      var had = Set.<TopicPartition>of();
      while (running.containsKey(name)) {
        for (var record : consumer.poll(Duration.ofMillis(100))) say("read " + record.value());
        var has = consumer.assignment();
        if (!has.equals(had)) say(name + " has " + has.size());
        had = Set.copyOf(has);
      }
    }
  }

  static synchronized void say(String line) {
    System.out.println(line);
  }
}
