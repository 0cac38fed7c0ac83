<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.foreshard</groupId>
    <artifactId>foreshard</artifactId>
    <version>0.6.0-SNAPSHOT</version>
  </parent>
  <artifactId>foreshard-distribution</artifactId>
  <name>Foreshard :: distribution</name>
  <description>The archive to install, as a folder and packed in target/dist of the project, and its test</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <dist>${project.basedir}/../target/dist</dist>
    <integration.forks>1</integration.forks>
  </properties>

  <dependencies>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-command-line</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-migration-executor</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-cache-sidecar</artifactId><scope>runtime</scope></dependency>
    <!-- The jobs' jar goes into flink/ and not into lib/: this makes Maven build it before -->
    <dependency>
      <groupId>io.foreshard</groupId><artifactId>foreshard-flink-jobs</artifactId><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin>
        <!-- No jar of an earlier build stays on the class path -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>earlier-build</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${dist}</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>license-maven-plugin</artifactId></plugin>
      <plugin>
        <!-- The licences and notices that the libraries bring; src/main/licenses has those that they only name -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>licences</id>
            <phase>prepare-package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>io.foreshard</excludeGroupIds>
              <includes>LICENSE*,NOTICE*,META-INF/LICENSE*,META-INF/NOTICE*,META-INF/*-LICENSE,META-INF/license/**,META-INF/licenses/**</includes>
              <useSubDirectoryPerArtifact>true</useSubDirectoryPerArtifact>
              <outputDirectory>${project.build.directory}/third-party/licenses</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <outputDirectory>${dist}</outputDirectory>
          <appendAssemblyId>false</appendAssemblyId>
          <attach>false</attach>
          <tarLongFileMode>posix</tarLongFileMode>
        </configuration>
        <executions>
          <execution>
            <id>folder</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <finalName>foreshard</finalName>
              <descriptors><descriptor>src/main/assembly/folder.xml</descriptor></descriptors>
            </configuration>
          </execution>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <finalName>foreshard-${project.version}</finalName>
              <descriptors><descriptor>src/main/assembly/archive.xml</descriptor></descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- A build that compiles no tests does not need the local stack -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-local-stack</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <!-- The tests try what the manual names with the real thing. Neither file is on a class path or in the archive. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>test-inputs</id>
                <phase>package</phase>
                <goals><goal>copy</goal></goals>
                <configuration>
                  <artifactItems>
                    <artifactItem><groupId>software.amazon.msk</groupId><artifactId>aws-msk-iam-auth</artifactId><version>2.3.5</version><classifier>all</classifier></artifactItem>
                    <artifactItem><groupId>org.apache.flink</groupId><artifactId>flink-kubernetes-operator-api</artifactId><version>1.16.1</version></artifactItem>
                  </artifactItems>
                  <stripVersion>true</stripVersion>
                  <overWriteReleases>true</overWriteReleases>
                  <outputDirectory>${project.build.directory}/test-inputs</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>

</project>
