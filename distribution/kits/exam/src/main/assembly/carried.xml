<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>carried</id>
  <formats>
    <format>zip</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <!-- Named by itself, so that the build fails if the distribution was not built before. -->
  <files>
    <file>
      <source>${quoin.home}/etc/features.cfg</source>
      <outputDirectory>quoin/etc</outputDirectory>
    </file>
  </files>
  <fileSets>
    <fileSet>
      <directory>${quoin.home}</directory>
      <outputDirectory>quoin</outputDirectory>
      <includes>
        <include>features/*.xml</include>
        <include>system/**</include>
      </includes>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}/carried</directory>
      <outputDirectory>/</outputDirectory>
      <excludes>
        <exclude>karaf/org/apache/karaf/features/**</exclude>
        <exclude>karaf/org/ops4j/pax/web/**</exclude>
      </excludes>
    </fileSet>
  </fileSets>
</assembly>
