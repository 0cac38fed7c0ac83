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
  <artifactId>foreshard-console</artifactId>
  <name>Foreshard :: console</name>
  <description>The HTTP API and the web pages for operators, which every executor serves</description>

  <dependencies>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-runtime</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-core</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-configuration</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-operations</artifactId></dependency>
    <!-- The etcd client runs on Vert.x already, so this HTTP server adds no library to the executor -->
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId></dependency>
  </dependencies>

</project>
