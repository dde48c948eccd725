<?xml version="1.0" encoding="UTF-8"?>
<!-- It has no parent, so that a project that imports it gets no other library versions of Quoin's own build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.quoin</groupId>
  <artifactId>quoin-bom</artifactId>
  <version>2.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Quoin BOM</name>
  <description>The versions of the artifacts that Quoin's manual names, and of the annotations and libraries that a bundle is written with</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <!-- The owner must set these three before publishing: see CONTRIBUTING.md. -->
  <url>https://owner-must-set.invalid/</url>
  <developers>
    <developer>
      <id>owner-must-set</id>
      <name>owner-must-set</name>
      <email>owner-must-set@owner-must-set.invalid</email>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:https://owner-must-set.invalid/quoin.git</connection>
    <url>https://owner-must-set.invalid/</url>
  </scm>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>dev.quoin</groupId><artifactId>api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>backend-contract</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>backend.rocksdb</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>lib.grpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>lib.isolated</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>quoin-archetype</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>quoin-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>quoin-exam</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>quoin-junit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>quoin-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>rpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>distribution</artifactId><version>${project.version}</version><type>tar.gz</type></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>features</artifactId><version>${project.version}</version><type>xml</type><classifier>features</classifier></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>distribution</artifactId><version>${project.version}</version><type>kar</type><classifier>karaf</classifier></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><version>1.5.1</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.metatype.annotations</artifactId><version>1.4.1</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>4.37.1</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.15.0</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
