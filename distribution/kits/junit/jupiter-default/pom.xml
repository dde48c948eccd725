<?xml version="1.0" encoding="UTF-8"?>
<!--
  Maven takes the nearest of two versions, and the first of two that are equally near. Behind this pom, quoin-junit's
  junit-jupiter-api is further away than that of a project's own junit-jupiter, which therefore wins in either order.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quoin</groupId>
    <artifactId>quoin</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../../../pom.xml</relativePath>
  </parent>
  <artifactId>quoin-junit-jupiter-default</artifactId>
  <packaging>pom</packaging>
  <name>Quoin junit-jupiter-default</name>
  <description>The JUnit Jupiter of a project that depends on quoin-junit and names none itself</description>

  <properties>
    <bnd.skip>true</bnd.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
    </dependency>
  </dependencies>
</project>
