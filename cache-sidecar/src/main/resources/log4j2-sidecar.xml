<?xml version="1.0" encoding="UTF-8"?>
<!-- One line when something breaks and one when it is back; of the libraries only what we do not say ourselves. -->
<Configuration status="error">
  <Appenders>
    <Console name="console" target="SYSTEM_OUT">
      <PatternLayout pattern="%d{ISO8601} %p [%t] %c{1} %m%n%throwable">
        <!-- A key may be a session's id. The alternatives hide the two halves of an encoded key, and all but four
             characters of a long item, of a long customer before its item, of a long customer that stands alone,
             of a long id behind a brace, a bar or a hash within a key, and of a long hash tag that begins a key.
             They leave out what looks like a server's address. -->
        <Replace replacement="***" regex="(?x)
            (?&lt;!\S) \S+ (?=:\#key\#)
          | (?&lt;=:\#key\#) (?:.*?\#[0-9a-f]{8}\b | \S+)
          | (?&lt;=\S:(?!//|\d{2,5}/)[\w+=/.-]{4}) [\w+=/.-]{12,}
          | (?&lt;=[\s'/.][\w+=-]{4}) [\w+=-]{12,}+ (?=:(?!\d{4,5}(?![\w-]))\S)
          | (?&lt;=customer\s'?[^\s']{4}) [^\s']{12,}
          | (?&lt;=[{|\#][\w+=-]{4}) (?&lt;=\S:(?!//)\S{5,200}) [\w+=/.-]{12,}
          | (?&lt;=\{[\w+=-]{4}) [\w+=/.-]{12,}+ (?=\}:\S)"/>
      </PatternLayout>
    </Console>
  </Appenders>
  <Loggers>
    <Logger name="io.foreshard" level="INFO"/>
    <Logger name="org.apache.kafka" level="ERROR"/>
    <Logger name="io.etcd" level="ERROR"/>
    <Logger name="com.zaxxer.hikari" level="ERROR"/>
    <!-- It warns whenever thousands of connections fill the queue of completions, although the kernel keeps them all. -->
    <Logger name="io.netty.channel.uring.IoUringIoHandler" level="ERROR"/>
    <Root level="WARN"><AppenderRef ref="console"/></Root>
  </Loggers>
</Configuration>
