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
  <artifactId>foreshard-control-plane</artifactId>
  <name>Foreshard :: control-plane</name>
  <description>The shard map, migrations, controls and elections in etcd</description>

  <dependencies>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-runtime</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-schemas</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-core</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-configuration</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-tls</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-servers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>
</project>
