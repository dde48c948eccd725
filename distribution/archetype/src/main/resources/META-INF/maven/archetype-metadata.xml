<?xml version="1.0" encoding="UTF-8"?>
<!-- The folders are not declared as modules, because Maven would then give them the top pom as their parent. -->
<archetype-descriptor xmlns="https://maven.apache.org/plugins/maven-archetype-plugin/archetype-descriptor/1.2.0" name="quoin-archetype">
  <fileSets>
    <fileSet filtered="true" encoding="UTF-8">
      <directory/>
      <includes>
        <include>bundle/pom.xml</include>
        <include>distribution/pom.xml</include>
      </includes>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>bundle/src/main/java</directory>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>bundle/src/test/java</directory>
    </fileSet>
  </fileSets>
</archetype-descriptor>
