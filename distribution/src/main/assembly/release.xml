<?xml version="1.0" encoding="UTF-8"?>
<!-- What the profile "release" adds to target/dist/foreshard -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>release</id>
  <formats><format>dir</format></formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <directory>${release.repository}</directory>
      <outputDirectory>repository</outputDirectory>
      <!-- These name the time of the build, and nobody needs them to resolve a version. Those in a snapshot's own folder lead to its files. -->
      <excludes><exclude>io/foreshard/*/maven-metadata.xml*</exclude></excludes>
      <fileMode>0644</fileMode>
    </fileSet>
  </fileSets>
  <files>
    <file><source>${project.build.directory}/foreshard-distribution.cdx.json</source><outputDirectory>sbom</outputDirectory><fileMode>0644</fileMode></file>
    <file><source>../flink-jobs/target/foreshard-flink-jobs.cdx.json</source><outputDirectory>sbom</outputDirectory><fileMode>0644</fileMode></file>
    <file><source>../flink-jobs/target/third-party/THIRD-PARTY.txt</source><outputDirectory>flink</outputDirectory><fileMode>0644</fileMode></file>
  </files>
</assembly>
