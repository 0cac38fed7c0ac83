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
  <artifactId>foreshard-workflows</artifactId>
  <name>Foreshard :: workflows</name>
  <description>What changes the stores and the control plane together</description>

  <dependencies>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-runtime</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-core</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-schemas</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-configuration</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-partitions</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-control-plane</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-servers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- A build that compiles no tests has no jars of tests to depend on -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-partitions</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
