<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>distribution</id>
  <formats>
    <format>zip</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <!-- Named by itself, so that the build fails where the distribution was not built before. -->
  <files>
    <file>
      <source>${quoin.home}/lib/launcher.jar</source>
      <outputDirectory>lib</outputDirectory>
    </file>
  </files>
  <fileSets>
    <fileSet>
      <directory>${quoin.home}</directory>
      <outputDirectory>/</outputDirectory>
      <includes>
        <include>LICENSE</include>
        <include>NOTICE</include>
        <include>licenses/**</include>
        <include>etc/features.cfg</include>
        <include>features/*.xml</include>
        <include>system/**/*.jar</include>
        <include>lib/lib.log.jar</include>
        <include>lib/org.apache.felix.framework.jar</include>
        <include>lib/settings.jar</include>
        <include>lib/snakeyaml.jar</include>
      </includes>
    </fileSet>
  </fileSets>
</assembly>
