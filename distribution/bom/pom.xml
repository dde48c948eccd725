<?xml version="1.0" encoding="UTF-8"?>
<!-- It has no parent, so that a project that imports it gets none of the library versions of Quoin's own build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.quoin</groupId>
  <artifactId>quoin-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Quoin BOM</name>
  <description>The versions of Quoin's artifacts, and of the annotations that a component is written with</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>dev.quoin</groupId><artifactId>api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>archive</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>auth</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>backend</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>backend-contract</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>backend.memory</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>backend.mvstore</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>backend.xodus</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>calls</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>discovery</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>endpoint</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>env</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>gocompat</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>kubernetes</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>lib.grpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>lib.log</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>lib.xodus</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>limits</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>metrics</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>mvcc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>operations</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>peer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>profiling</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>proxy</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>quoin-exam</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>quoin-junit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>rpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>settings</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>shell</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>snapshot</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>tracing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>v2</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>v2store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>v3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>v3.gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>wal</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>distribution</artifactId><version>${project.version}</version><type>tar.gz</type></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>features</artifactId><version>${project.version}</version><type>xml</type><classifier>features</classifier></dependency>
      <dependency><groupId>dev.quoin</groupId><artifactId>distribution</artifactId><version>${project.version}</version><type>kar</type><classifier>karaf</classifier></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><version>1.5.1</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.metatype.annotations</artifactId><version>1.4.1</version></dependency>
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
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
