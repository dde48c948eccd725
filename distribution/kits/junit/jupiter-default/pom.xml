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
    <version>2.1.0-SNAPSHOT</version>
    <relativePath>../../../../pom.xml</relativePath>
  </parent>
  <artifactId>quoin-junit-jupiter-default</artifactId>
  <name>Quoin junit-jupiter-default</name>
  <description>The JUnit Jupiter of a project that depends on quoin-junit and names none itself</description>

  <properties>
    <junit.version>${junit.oldest}</junit.version>
    <bnd.skip>true</bnd.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
    </dependency>
  </dependencies>

  <!-- The jar is empty. Gradle would put a dependency of the type pom on the class path, where tools take it for a jar. -->
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive combine.self="override">
            <addMavenDescriptor>false</addMavenDescriptor>
            <!-- The name that Java derives from the file's would have the keyword "default". -->
            <manifestEntries>
              <Automatic-Module-Name>dev.quoin.junit.jupiter</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
        <!-- Maven Central wants these beside every jar. -->
        <executions>
          <execution>
            <id>sources</id>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>sources</classifier>
            </configuration>
          </execution>
          <execution>
            <id>javadoc</id>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>javadoc</classifier>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
