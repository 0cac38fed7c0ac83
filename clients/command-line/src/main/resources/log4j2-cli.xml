<?xml version="1.0" encoding="UTF-8"?>
<!-- The command line reports errors itself, so only the warnings about the configuration are logged. -->
<Configuration status="error">
  <Appenders><Console name="err" target="SYSTEM_ERR"><PatternLayout pattern="%level %msg%n"/></Console></Appenders>
  <Loggers>
    <Logger name="io.foreshard.configuration.document.ConfigurationDocument" level="warn"/>
    <Root level="off"><AppenderRef ref="err"/></Root>
  </Loggers>
</Configuration>
