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
  <artifactId>foreshard-system-tests</artifactId>
  <name>Foreshard :: system-tests</name>
  <description>Tests of the whole system (chaos, soak, upgrade, stored data) and of the repository (docs, layering, scripts)</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <integration.forks>1</integration.forks>
  </properties>

  <dependencies>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-local-stack</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-whatif</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <!-- LayeringTest reads their classes, so they are built first -->
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-demo</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-simulation</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-spring-boot-starter</artifactId><scope>test</scope></dependency>
    <!-- HelpDeskIT starts this application, so it is built first. -->
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-help-desk</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <!-- ConsoleIT drives the machine's own Chromium. Of the second artifact it only needs axe-core's script. -->
    <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><version>1.66.1</version><scope>test</scope></dependency>
    <dependency>
      <groupId>com.deque.html.axe-core</groupId><artifactId>playwright</artifactId><version>4.11.3</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- FrameworksIT -->
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><version>4.2.1</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.session</groupId><artifactId>spring-session-data-redis</artifactId><version>4.2.0</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.security</groupId><artifactId>spring-security-web</artifactId><version>7.2.1</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.security</groupId><artifactId>spring-security-config</artifactId><version>7.2.1</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-test</artifactId><version>7.1.1</version><scope>test</scope></dependency>
    <dependency><groupId>jakarta.servlet</groupId><artifactId>jakarta.servlet-api</artifactId><version>6.1.0</version><scope>test</scope></dependency>
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
    </plugins>
  </build>

</project>
