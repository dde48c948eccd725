<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quoin</groupId>
    <artifactId>custom-distribution</artifactId>
    <version>2.1.0-SNAPSHOT</version>
    <relativePath/>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>my-etcd</artifactId>
  <version>1.0.0</version>
  <packaging>pom</packaging>
  <properties>
    <quoin.features>api-v3,storage-memory</quoin.features>
  </properties>
  <dependencies>
    <dependency>
      <groupId>com.example</groupId>
      <artifactId>greeting</artifactId>
      <version>1.0.0</version>
    </dependency>
  </dependencies>
</project>
