<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.foreshard</groupId>
  <artifactId>foreshard</artifactId>
  <version>0.7.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Foreshard</name>
  <description>Moves data to where it will be used, before it is asked for</description>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <!-- What users run -->
    <module>schemas</module>
    <module>flink-jobs</module>
    <module>migration-executor</module>
    <module>cache-sidecar</module>
    <module>clients/command-line</module>
    <module>clients/jdbc</module>
    <module>clients/spring-boot-starter</module>
    <!-- What those programs share -->
    <module>libs/core</module>
    <module>libs/runtime</module>
    <module>libs/configuration</module>
    <module>libs/console</module>
    <module>libs/logs</module>
    <module>libs/analysis</module>
    <module>libs/tls</module>
    <module>libs/partitions</module>
    <module>libs/control-plane</module>
    <module>libs/workflows</module>
    <module>libs/operations</module>
    <module>libs/whatif</module>
    <!-- Tools for trying, testing and measuring; the archive holds none of them -->
    <module>dev/servers</module>
    <module>dev/simulation</module>
    <module>dev/flink-runtime</module>
    <module>dev/local-stack</module>
    <module>dev/demo</module>
    <module>dev/help-desk</module>
    <module>dev/system-tests</module>
    <module>dev/benchmarks</module>
    <module>examples/shop</module>
    <module>distribution</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
    <!-- The modules in the jobs' jar compile for this release instead, because they run in the JVM of the user's Flink, whose default is Java 17. -->
    <flink.java.release>17</flink.java.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <git.commit.id.abbrev>unknown</git.commit.id.abbrev>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- What runs together: kafka-clients above 4.2.x lack a method that the exactly-once sink needs. -->
    <flink.version>2.3.0</flink.version>
    <flink-connector-kafka.version>5.0.0-2.2</flink-connector-kafka.version>
    <kafka.version>4.2.2</kafka.version>
    <avro.version>1.12.2</avro.version>
    <netty.version>4.2.22.Final</netty.version>
    <jetcd.version>0.8.7</jetcd.version>
    <grpc.version>1.86.0</grpc.version>
    <jedis.version>8.0.2</jedis.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <postgresql.version>42.7.15</postgresql.version>
    <hikaricp.version>7.1.0</hikaricp.version>
    <msgpack.version>0.9.12</msgpack.version>
    <luajava.version>4.0.2</luajava.version>
    <caffeine.version>3.3.1</caffeine.version>
    <commons-math.version>3.6.1</commons-math.version>
    <jackson.version>2.23.1</jackson.version>
    <micrometer.version>1.18.1</micrometer.version>
    <resilience4j.version>2.4.0</resilience4j.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <log4j.version>2.26.1</log4j.version>
    <jspecify.version>1.0.1</jspecify.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <re2j.version>1.9</re2j.version>
    <ipaddress.version>5.6.2</ipaddress.version>
    <maxmind-db.version>4.2.0</maxmind-db.version>
    <uplot.version>1.6.30</uplot.version>

    <junit.version>5.14.5</junit.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <jmh.version>1.37</jmh.version>
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>

    <!-- Which JUnit tags run, and which list in scripts/programs they need. Without a profile, the first tier runs. -->
    <test.tier>first</test.tier>
    <unit.groups>!slow &amp; !release</unit.groups>
    <test.groups>essential</test.groups>
    <test.groups.excluded>soak</test.groups.excluded>
    <skipUnitTests>${skipTests}</skipUnitTests>
    <skipITs>${skipTests}</skipITs>
    <skipTests>false</skipTests>
    <!-- scripts/test lets static analysis compile into another folder, beside the running tests. -->
    <build.folder>target</build.folder>
    <!-- Integration tests mostly wait for servers, so two JVMs run their classes side by side. Modules that start whole stacks set 1. -->
    <integration.forks>2</integration.forks>
    <!-- For the later tiers, scripts/test runs several Mavens at a time, and each writes its reports into a folder of this name. -->
    <test.job></test.job>
    <!-- A test that hangs fails after this time, with a dump of all threads. -->
    <test.timeouts>disabled_on_debug</test.timeouts>
    <unit.timeout>3m</unit.timeout>
    <integration.timeout>10m</integration.timeout>
    <!-- The profile "prebuilt" sets another phase, because the Avro plugin has no option to skip it. -->
    <avro.phase>generate-sources</avro.phase>
    <!-- -Dtest and -Dit.test name classes of one module, and -am builds others before it. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
    <test.jvm.options>-Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m -XX:MetaspaceSize=128m --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow --add-opens=java.base/java.util=ALL-UNNAMED --add-opens=java.base/java.lang=ALL-UNNAMED</test.jvm.options>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-command-line</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-schemas</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-core</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-configuration</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-servers</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-partitions</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-partitions</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-tls</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-control-plane</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-workflows</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-simulation</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-jdbc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-flink-jobs</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-migration-executor</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-cache-sidecar</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-flink-runtime</artifactId><version>${project.version}</version><type>pom</type></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-local-stack</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-logs</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-analysis</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-operations</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-whatif</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-demo</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.foreshard</groupId><artifactId>foreshard-system-tests</artifactId><version>${project.version}</version></dependency>

      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-bom</artifactId><version>${micrometer.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.github.resilience4j</groupId><artifactId>resilience4j-bom</artifactId><version>${resilience4j.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-bom</artifactId><version>${log4j.version}</version><type>pom</type><scope>import</scope></dependency>

      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-streaming-java</artifactId><version>${flink.version}</version></dependency>
      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-clients</artifactId><version>${flink.version}</version></dependency>
      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-container</artifactId><version>${flink.version}</version></dependency>
      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-connector-base</artifactId><version>${flink.version}</version></dependency>
      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-runtime</artifactId><version>${flink.version}</version></dependency>
      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-runtime-web</artifactId><version>${flink.version}</version></dependency>
      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-statebackend-rocksdb</artifactId><version>${flink.version}</version></dependency>
      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-metrics-prometheus</artifactId><version>${flink.version}</version></dependency>
      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-test-utils</artifactId><version>${flink.version}</version></dependency>
      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-streaming-java</artifactId><version>${flink.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-runtime</artifactId><version>${flink.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>org.apache.flink</groupId><artifactId>flink-connector-kafka</artifactId><version>${flink-connector-kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>${avro.version}</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>${jetcd.version}</version></dependency>
      <!-- Jedis and Lettuce ask for different ones -->
      <dependency><groupId>redis.clients.authentication</groupId><artifactId>redis-authx-core</artifactId><version>0.2.0</version></dependency>
      <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>${jedis.version}</version></dependency>
      <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>${lettuce.version}</version></dependency>
      <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${postgresql.version}</version></dependency>
      <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>${hikaricp.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency><groupId>org.msgpack</groupId><artifactId>msgpack-core</artifactId><version>${msgpack.version}</version></dependency>
      <dependency><groupId>party.iroiro.luajava</groupId><artifactId>lua51</artifactId><version>${luajava.version}</version></dependency>
      <dependency><groupId>party.iroiro.luajava</groupId><artifactId>lua51-platform</artifactId><version>${luajava.version}</version><classifier>natives-desktop</classifier></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-math3</artifactId><version>${commons-math.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>com.github.seancfoley</groupId><artifactId>ipaddress</artifactId><version>${ipaddress.version}</version></dependency>
      <dependency><groupId>com.maxmind.db</groupId><artifactId>maxmind-db</artifactId><version>${maxmind-db.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
      <!-- The Kafka client and jetcd ask for versions of these that have known vulnerabilities -->
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>1.6.0-3</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.10.13</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>5.2.5</version></dependency>
      <!-- Convergence: where two libraries ask for different versions of a third, the newer one -->
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>1.17.1</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>2.54.0</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.8.0-jre</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>3.25.9</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>2.22.0</version></dependency>
      <dependency><groupId>jakarta.annotation</groupId><artifactId>jakarta.annotation-api</artifactId><version>3.0.0</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>1.28.0</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>3.22.0</version></dependency>
      <dependency><groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId><version>2.13.18</version></dependency>
      <dependency><groupId>org.scala-lang</groupId><artifactId>scala-reflect</artifactId><version>2.13.18</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/${build.folder}</directory>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin>
          <!-- Writes class paths for the scripts, which start Java without Maven -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <executions>
            <execution>
              <id>class-path</id>
              <phase>package</phase>
              <goals><goal>build-classpath</goal></goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <outputFile>${project.build.directory}/classpath.txt</outputFile>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin>
          <!-- Names, licences and addresses of all libraries -->
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>license-maven-plugin</artifactId>
          <version>2.11.1</version>
          <executions>
            <execution>
              <id>third-party</id>
              <phase>prepare-package</phase>
              <goals><goal>add-third-party</goal></goals>
              <configuration>
                <excludedGroups>io\.foreshard</excludedGroups>
                <excludedScopes>test,provided,system</excludedScopes>
                <outputDirectory>${project.build.directory}/third-party</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <!-- The bill of materials of a module whose libraries an archive holds -->
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <executions>
            <execution>
              <id>bill-of-materials</id>
              <phase>process-classes</phase>
              <goals><goal>makeBom</goal></goals>
              <configuration>
                <includeProvidedScope>false</includeProvidedScope>
                <outputFormat>json</outputFormat>
                <outputName>${project.artifactId}.cdx</outputName>
                <skipAttach>true</skipAttach>
                <skipNotDeployed>false</skipNotDeployed>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version></plugin>
        <plugin><groupId>io.github.git-commit-id</groupId><artifactId>git-commit-id-maven-plugin</artifactId><version>10.1.1</version></plugin>
        <plugin><groupId>org.apache.avro</groupId><artifactId>avro-maven-plugin</artifactId><version>${avro.version}</version></plugin>
        <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>enforce</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
                <requireJavaVersion><version>[25,)</version></requireJavaVersion>
                <requirePluginVersions/>
                <dependencyConvergence/>
                <banDuplicatePomDependencyVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <executions>
          <execution>
            <id>sources</id>
            <phase>verify</phase>
            <goals><goal>jar-no-fork</goal></goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
            </includes>
            <palantirJavaFormat><version>${palantir-java-format.version}</version></palantirJavaFormat>
            <removeUnusedImports/>
            <endWithNewline/>
            <trimTrailingWhitespace/>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <parameters>true</parameters>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${test.jvm.options}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <reportsDirectory>${project.build.directory}/surefire-reports/${test.job}</reportsDirectory>
          <skipTests>${skipUnitTests}</skipTests>
          <excludes><exclude>**/*IT.java</exclude></excludes>
          <groups>${unit.groups}</groups>
          <properties>
            <configurationParameters>
              junit.jupiter.execution.timeout.default = ${unit.timeout}
              junit.jupiter.execution.timeout.mode = ${test.timeouts}
              junit.jupiter.execution.timeout.threaddump.enabled = true
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>${test.jvm.options}</argLine>
          <forkCount>${integration.forks}</forkCount>
          <reportsDirectory>${project.build.directory}/failsafe-reports/${test.job}</reportsDirectory>
          <summaryFile>${project.build.directory}/failsafe-reports/${test.job}/failsafe-summary.xml</summaryFile>
          <groups>${test.groups}</groups>
          <excludedGroups>${test.groups.excluded}</excludedGroups>
          <properties>
            <configurationParameters>
              junit.jupiter.execution.timeout.default = ${integration.timeout}
              junit.jupiter.execution.timeout.mode = ${test.timeouts}
              junit.jupiter.execution.timeout.threaddump.enabled = true
            </configurationParameters>
          </properties>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
        <executions>
          <execution>
            <id>integration-tests</id>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The format check, and Error Prone and NullAway with warnings as errors. They run inside Maven's JVM, which .mvn/jvm.config
           opens for them. Continuous integration switches this profile on. -->
      <id>static-analysis</id>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>format-check</id>
                <phase>validate</phase>
                <goals><goal>check</goal></goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>true</showWarnings>
              <compilerArgs>
                <arg>-Xlint:all,-processing,-serial,-classfile,-options,-path</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/(generated-sources|generated-test-sources|jmh_generated)/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=false -Xep:MissingSummary:OFF -Xep:InvalidBlockTag:OFF -Xep:InlineFormatString:OFF -Xep:AnnotateFormatMethod:OFF</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- -Dprebuilt tests what an earlier "package" has left and changes none of it, so several such runs may share a checkout. -->
      <id>prebuilt</id>
      <activation><property><name>prebuilt</name></property></activation>
      <properties>
        <enforcer.skip>true</enforcer.skip>
        <maven.gitcommitid.skip>true</maven.gitcommitid.skip>
        <maven.main.skip>true</maven.main.skip>
        <maven.source.skip>true</maven.source.skip>
        <maven.clean.skip>true</maven.clean.skip>
        <mdep.skip>true</mdep.skip>
        <license.skipAddThirdParty>true</license.skipAddThirdParty>
        <assembly.skipAssembly>true</assembly.skipAssembly>
        <avro.phase>none</avro.phase>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><configuration><skip>true</skip></configuration></plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><configuration><skip>true</skip></configuration></plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><configuration><skip>true</skip></configuration></plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- scripts/package calls "deploy" with this profile. The libraries go into a Maven repository in a folder, and nowhere else.
           The modules that make up an archive have a profile of the same name. -->
      <id>release</id>
      <properties>
        <maven.install.skip>true</maven.install.skip>
        <release.repository>${maven.multiModuleProjectDirectory}/target/repository</release.repository>
        <altDeploymentRepository>release::file:${release.repository}</altDeploymentRepository>
      </properties>
      <build>
        <plugins>
          <plugin>
            <!-- The root is built first, so no file of an earlier build stays in the repository. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>earlier-repository</id>
                <inherited>false</inherited>
                <phase>initialize</phase>
                <goals><goal>clean</goal></goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets><fileset><directory>${release.repository}</directory></fileset></filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>licence</id>
                <phase>process-resources</phase>
                <goals><goal>copy-resources</goal></goals>
                <configuration>
                  <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
                  <resources>
                    <resource>
                      <directory>${maven.multiModuleProjectDirectory}</directory>
                      <includes><include>LICENSE</include></includes>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- Only the API gets Javadoc; see docs/reference/compatibility.md. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>api</id>
                <phase>post-integration-test</phase>
                <goals><goal>jar</goal></goals>
                <configuration>
                  <doclint>all,-missing</doclint>
                  <quiet>true</quiet>
                  <notimestamp>true</notimestamp>
                  <!-- The pages on the uses of a class would link to classes that are not API. -->
                  <use>false</use>
                  <bottom>Foreshard ${project.version}</bottom>
                  <detectOfflineLinks>false</detectOfflineLinks>
                  <sourceFileIncludes>
                    <include>io/foreshard/jdbc/*.java</include>
                    <include>io/foreshard/spring/*.java</include>
                    <include>io/foreshard/schemas/*.java</include>
                    <include>io/foreshard/schemas/codec/*.java</include>
                    <include>io/foreshard/schemas/topics/*.java</include>
                    <include>io/foreshard/core/forecast/series/*.java</include>
                    <include>io/foreshard/core/forecast/PredictiveDistribution.java</include>
                    <include>io/foreshard/core/anomaly/series/*.java</include>
                    <include>io/foreshard/core/forecast/arima/ArimaRegression.java</include>
                    <include>io/foreshard/core/forecast/arima/ArimaOrder.java</include>
                    <include>io/foreshard/core/forecast/arima/ArimaModel.java</include>
                    <include>io/foreshard/core/forecast/arima/ArimaForecast.java</include>
                    <include>io/foreshard/executor/cli/*.java</include>
                  </sourceFileIncludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- scripts/test makes a folder of links for each list in scripts/programs, and the tests find no other program. -->
      <id>admitted-programs</id>
      <activation><property><name>test.programs</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <environmentVariables>
                <PATH>${test.programs}/unit</PATH>
                <FORESHARD_TEST_PROGRAMS>${test.programs}/unit</FORESHARD_TEST_PROGRAMS>
              </environmentVariables>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <environmentVariables>
                <PATH>${test.programs}/${test.tier}</PATH>
                <FORESHARD_TEST_PROGRAMS>${test.programs}/${test.tier}</FORESHARD_TEST_PROGRAMS>
              </environmentVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- A test that is named runs whatever its tier, unless the profile of a tier is active too. -->
      <id>named-unit-test</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <unit.groups></unit.groups>
      </properties>
    </profile>
    <profile>
      <!-- The same holds for an integration test. -->
      <id>named-integration-test</id>
      <activation><property><name>it.test</name></property></activation>
      <properties>
        <test.groups></test.groups>
      </properties>
    </profile>
    <profile>
      <!-- Continuous integration adds these tests to the first tier. -->
      <id>second-tier</id>
      <properties>
        <test.tier>second</test.tier>
        <unit.groups>slow &amp; !release</unit.groups>
        <test.groups>!essential &amp; !release</test.groups>
      </properties>
    </profile>
    <profile>
      <!-- These tests run before a release. The random ones run a second time, and scripts/test gives them a fresh seed. -->
      <id>release-tier</id>
      <properties>
        <test.tier>release</test.tier>
        <unit.groups>release | random</unit.groups>
        <test.groups>release | random</test.groups>
      </properties>
    </profile>
    <profile>
      <id>soak</id>
      <properties>
        <test.timeouts>disabled</test.timeouts>
        <test.groups>soak</test.groups>
        <test.groups.excluded></test.groups.excluded>
      </properties>
    </profile>
  </profiles>
</project>
