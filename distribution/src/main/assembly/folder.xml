<?xml version="1.0" encoding="UTF-8"?>
<!-- target/dist/foreshard: what the archive holds, and what the scripts of a checkout start -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>folder</id>
  <formats><format>dir</format></formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <dependencySets>
    <dependencySet>
      <scope>runtime</scope>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <fileMode>0644</fileMode>
    </dependencySet>
  </dependencySets>
  <fileSets>
    <fileSet><directory>src/main</directory><outputDirectory/><includes><include>README.md</include></includes><fileMode>0644</fileMode></fileSet>
    <fileSet><directory>src/main/bin</directory><outputDirectory>bin</outputDirectory><fileMode>0755</fileMode></fileSet>
    <fileSet><directory>src/main/lib</directory><outputDirectory>lib</outputDirectory><fileMode>0644</fileMode></fileSet>
    <fileSet><directory>../docker/extra</directory><outputDirectory>extra</outputDirectory><includes><include>README.txt</include></includes><fileMode>0644</fileMode></fileSet>
    <fileSet><directory>src/main/conf</directory><outputDirectory>conf</outputDirectory><fileMode>0644</fileMode></fileSet>
    <fileSet><directory>src/main/monitoring</directory><outputDirectory>monitoring</outputDirectory><fileMode>0644</fileMode></fileSet>
    <fileSet><directory>../clients/middleware</directory><outputDirectory>middleware</outputDirectory><fileMode>0644</fileMode></fileSet>
    <fileSet><directory>src/main/systemd</directory><outputDirectory>systemd</outputDirectory><fileMode>0644</fileMode></fileSet>
    <!-- In the sources, the chart's alerts are a link -->
    <fileSet><directory>src/main/helm</directory><outputDirectory>helm</outputDirectory><excludes><exclude>**/alerts.yml</exclude></excludes><fileMode>0644</fileMode></fileSet>
    <fileSet><directory>src/main/monitoring</directory><outputDirectory>helm/foreshard</outputDirectory><includes><include>alerts.yml</include></includes><fileMode>0644</fileMode></fileSet>
    <!-- The alerts link to the runbook -->
    <fileSet><directory>${project.basedir}/../docs</directory><outputDirectory>docs</outputDirectory><fileMode>0644</fileMode></fileSet>
    <fileSet><directory>src/main/licenses</directory><outputDirectory>licenses</outputDirectory><fileMode>0644</fileMode></fileSet>
    <fileSet><directory>${project.build.directory}/third-party</directory><outputDirectory/><fileMode>0644</fileMode></fileSet>
    <fileSet>
      <directory>${project.basedir}/../flink-jobs/target</directory>
      <outputDirectory>flink</outputDirectory>
      <includes><include>foreshard-flink-jobs-${project.version}-all.jar</include></includes>
      <fileMode>0644</fileMode>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/..</directory>
      <outputDirectory/>
      <includes><include>LICENSE</include><include>NOTICE</include><include>CHANGELOG.md</include><include>SECURITY.md</include><include>docker/prometheus.yml</include>
        <include>examples/analyze/*</include><include>examples/forwarding/*</include><include>examples/shipping/*</include><include>examples/tutorial/*</include>
        <include>examples/shop/README.md</include><include>examples/shop/src/**</include></includes>
      <fileMode>0644</fileMode>
    </fileSet>
    <fileSet><directory>../migration-executor/src/main/resources</directory><outputDirectory>conf</outputDirectory><includes><include>log4j2-*.xml</include></includes></fileSet>
    <fileSet><directory>../cache-sidecar/src/main/resources</directory><outputDirectory>conf</outputDirectory><includes><include>log4j2-*.xml</include></includes></fileSet>
    <fileSet><directory>../clients/command-line/src/main/resources</directory><outputDirectory>conf</outputDirectory><includes><include>log4j2-*.xml</include></includes></fileSet>
  </fileSets>
</assembly>
