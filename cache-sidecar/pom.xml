<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.foreshard</groupId>
    <artifactId>foreshard</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>foreshard-cache-sidecar</artifactId>
  <name>Foreshard :: cache-sidecar</name>
  <description>The Redis-protocol service in each region</description>

  <dependencies>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-runtime</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-core</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-schemas</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-configuration</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-partitions</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-tls</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-control-plane</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-workflows</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-servers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-simulation</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-io_uring</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-io_uring</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-io_uring</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>party.iroiro.luajava</groupId><artifactId>lua51</artifactId></dependency>
    <dependency><groupId>party.iroiro.luajava</groupId><artifactId>lua51-platform</artifactId><classifier>natives-desktop</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.msgpack</groupId><artifactId>msgpack-core</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
    </plugins>
  </build>

</project>
