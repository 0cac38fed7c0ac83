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
  <artifactId>foreshard-spring-boot-starter</artifactId>
  <name>Foreshard :: spring-boot-starter</name>
  <description>Configures Foreshard's data source in a Spring Boot application, and finds the customer of each request</description>

  <properties>
    <!-- The starter is compiled against the oldest line that it supports. The example shop runs it on the newest. -->
    <spring-boot.version>3.4.13</spring-boot.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-dependencies</artifactId><version>${spring-boot.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-jdbc</artifactId></dependency>
    <!-- The compiler reads the annotations of the driver's classes. The version is that of the driver. -->
    <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId><version>4.5.0</version><scope>provided</scope></dependency>
    <!-- The application chooses the version of Spring, and whether it has servlets, Hibernate, sessions in Redis and metrics. -->
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-web</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-data-jpa</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework.session</groupId><artifactId>spring-session-data-redis</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-oauth2-resource-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-test</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.liquibase</groupId><artifactId>liquibase-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-database-postgresql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-jcache</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>jcache</artifactId><version>${caffeine.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Tests of other modules start the applications of this module's tests, in processes of their own. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <configuration>
              <includeScope>test</includeScope>
              <!-- With these, Spring Boot would keep the applications' sessions in a Redis. -->
              <excludeArtifactIds>spring-session-core,spring-session-data-redis,spring-data-redis,spring-data-keyvalue</excludeArtifactIds>
              <outputFile>${project.build.directory}/test-classpath.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

</project>
