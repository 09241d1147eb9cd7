<?xml version="1.0" encoding="UTF-8"?>
<!-- Warnings, and the lines that WarmNodes.java, and monitor.ts and lone/progress.ts in src/engines/kafka read. -->
<Configuration status="OFF">
  <Appenders>
    <Console name="out">
      <PatternLayout pattern="%p %m (%c{1})%n%throwable"/>
    </Console>
  </Appenders>
  <Loggers>
    <Root level="WARN"><AppenderRef ref="out"/></Root>
    <Logger name="kafka.coordinator" level="INFO"/>
    <Logger name="kafka.log" level="INFO"/>
    <Logger name="kafka.log.LogManager" level="DEBUG"/>
    <Logger name="kafka.server.BrokerLifecycleManager" level="INFO"/>
    <Logger name="kafka.server.KafkaRaftServer" level="INFO"/>
    <Logger name="org.apache.kafka.controller.EventPerformanceMonitor" level="OFF"/>
    <Logger name="org.apache.kafka.controller.QuorumController" level="INFO"/>
    <Logger name="org.apache.kafka.coordinator.common.runtime" level="INFO"/>
    <Logger name="org.apache.kafka.image.loader" level="INFO"/>
    <Logger name="org.apache.kafka.raft.QuorumState" level="INFO"/>
    <Logger name="org.apache.kafka.server.BrokerLifecycleManager" level="INFO"/>
    <Logger name="org.apache.kafka.storage.internals.log.LogManager" level="DEBUG"/>
    <Logger name="org.apache.kafka.storage.internals.log.UnifiedLog" level="INFO"/>
  </Loggers>
</Configuration>
