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
  <artifactId>foreshard-demo</artifactId>
  <name>Foreshard :: demo</name>
  <description>What scripts/demo runs: a workload on the local stack, and its report</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <integration.forks>1</integration.forks>
  </properties>

  <dependencies>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-local-stack</artifactId></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-whatif</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The sandbox archive lists this module's libraries and their licences -->
      <id>release</id>
      <properties><license.thirdPartyFilename>THIRD-PARTY-stack.txt</license.thirdPartyFilename></properties>
      <build>
        <plugins>
          <plugin><groupId>org.codehaus.mojo</groupId><artifactId>license-maven-plugin</artifactId></plugin>
          <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId></plugin>
        </plugins>
      </build>
    </profile>
  </profiles>

</project>
