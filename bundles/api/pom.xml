<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quoin</groupId>
    <artifactId>quoin</artifactId>
    <version>2.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>api</artifactId>
  <name>Quoin api</name>
  <description>The contracts between Quoin's bundles</description>

  <properties>
    <javadoc.phase>package</javadoc.phase>
    <javadoc.excluded>dev.quoin.api.backlog,dev.quoin.api.deploy,dev.quoin.api.discovery,dev.quoin.api.join,dev.quoin.api.login,dev.quoin.api.operations,dev.quoin.api.providers,dev.quoin.api.release,dev.quoin.api.rights,dev.quoin.api.settings,dev.quoin.api.shares,dev.quoin.api.status,dev.quoin.api.trial</javadoc.excluded>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>rpc</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>net.bytebuddy</groupId>
      <artifactId>byte-buddy</artifactId>
      <version>1.18.18</version>
      <scope>test</scope>
    </dependency>
    <!-- The compiler warns about the annotations of Byte Buddy if it lacks these. -->
    <dependency>
      <groupId>com.github.spotbugs</groupId>
      <artifactId>spotbugs-annotations</artifactId>
      <version>4.10.5</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
