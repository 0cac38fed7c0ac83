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
  <artifactId>foreshard-schemas</artifactId>
  <name>Foreshard :: schemas</name>
  <description>The wire contract: Avro schemas, generated types, encoding</description>

  <properties>
    <maven.compiler.release>${flink.java.release}</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency><groupId>io.github.resilience4j</groupId><artifactId>resilience4j-core</artifactId></dependency>
    <dependency><groupId>org.apache.avro</groupId><artifactId>avro</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-servers</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.avro</groupId>
        <artifactId>avro-maven-plugin</artifactId>
        <executions>
          <execution>
            <phase>${avro.phase}</phase>
            <goals><goal>schema</goal></goals>
            <configuration>
              <sourceDirectory>${project.basedir}/src/main/avro</sourceDirectory>
              <imports>
                <import>${project.basedir}/src/main/avro/AccessAnomaly.avsc</import>
                <import>${project.basedir}/src/main/avro/AnomalyUpdate.avsc</import>
                <import>${project.basedir}/src/main/avro/MobilityScore.avsc</import>
                <import>${project.basedir}/src/main/avro/MigrationEvent.avsc</import>
              </imports>
              <stringType>String</stringType>
              <fieldVisibility>PRIVATE</fieldVisibility>
              <createSetters>false</createSetters>
              <recordSpecificClass>io.foreshard.schemas.codec.WireRecord</recordSpecificClass>
              <enableDecimalLogicalType>true</enableDecimalLogicalType>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
