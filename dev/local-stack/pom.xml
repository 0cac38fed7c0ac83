<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.foreshard</groupId>
    <artifactId>foreshard</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>foreshard-local-stack</artifactId>
  <name>Foreshard :: local-stack</name>
  <description>The whole system on one machine, with a proxy that adds the distance between regions</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <integration.forks>1</integration.forks>
  </properties>

  <dependencies>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-core</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-schemas</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-configuration</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-servers</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-partitions</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-control-plane</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-flink-jobs</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-command-line</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-migration-executor</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-cache-sidecar</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-jdbc</artifactId></dependency>
    <!-- Runs in processes of its own, with its own class path: this makes Maven build it before -->
    <dependency>
      <groupId>io.foreshard</groupId><artifactId>foreshard-example-shop</artifactId><version>${project.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.apache.flink</groupId><artifactId>flink-streaming-java</artifactId></dependency>
    <dependency><groupId>org.apache.flink</groupId><artifactId>flink-clients</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-flink-runtime</artifactId><type>pom</type></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
    </plugins>
  </build>

</project>
