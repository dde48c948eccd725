<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>client-jetcd</artifactId>
  <version>1</version>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <!-- Of two versions that are equally near, Maven takes the first. -->
  <profiles>
    <profile>
      <id>quoin-first</id>
      <dependencies>
        <dependency>
          <groupId>dev.quoin</groupId>
          <artifactId>client</artifactId>
          <version>${quoin.version}</version>
        </dependency>
        <dependency>
          <groupId>io.etcd</groupId>
          <artifactId>jetcd-core</artifactId>
          <version>${host.version}</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>jetcd-first</id>
      <dependencies>
        <dependency>
          <groupId>io.etcd</groupId>
          <artifactId>jetcd-core</artifactId>
          <version>${host.version}</version>
        </dependency>
        <dependency>
          <groupId>dev.quoin</groupId>
          <artifactId>client</artifactId>
          <version>${quoin.version}</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
