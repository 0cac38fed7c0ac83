<?xml version="1.0" encoding="UTF-8"?>
<Configuration status="ERROR">
  <Appenders>
    <Console name="console" target="SYSTEM_OUT">
      <PatternLayout pattern="%d{ISO8601} %p [%t] %c{1} %m%n"/>
    </Console>
  </Appenders>
  <Loggers>
    <Logger name="io.foreshard" level="INFO"/>
    <Logger name="org.apache.kafka.clients.consumer.internals.ConsumerCoordinator" level="WARN"/>
    <!-- As in the shipped programs: without a leader, the client of etcd warns of every retry. -->
    <Logger name="io.etcd" level="ERROR"/>
    <!-- What became of a job after a failure; and nothing of what a local cluster cannot have -->
    <Logger name="org.apache.flink.runtime.executiongraph" level="INFO"/>
    <Logger name="org.apache.flink.client.cli.CliFrontend" level="ERROR"/>
    <Logger name="org.apache.flink.core.plugin.PluginConfig" level="ERROR"/>
    <Logger name="org.apache.flink.runtime.security.token.DefaultDelegationTokenManager" level="ERROR"/>
    <!-- Flink's own sinks register the gauge pendingCommittables again at every checkpoint, and it warns each time. -->
    <Logger name="org.apache.flink.metrics.MetricGroup" level="ERROR"/>
    <Root level="WARN">
      <AppenderRef ref="console"/>
    </Root>
  </Loggers>
</Configuration>
