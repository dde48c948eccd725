<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quoin</groupId>
    <artifactId>quoin</artifactId>
    <version>1.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>itests.kubernetes</artifactId>
  <description>The built operator against a real Kubernetes node</description>

  <properties>
    <test.phase>${suite.phase}</test.phase>
    <bnd.skip>true</bnd.skip>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <quoin.home>${project.basedir}/../../distribution/target/quoin</quoin.home>
    <!-- Where itests/compat/peers/build installs etcd's releases. -->
    <peers>${project.basedir}/../compat/target/peers</peers>
  </properties>

  <dependencies>
    <!-- Built before: the tests start what it left in its target folder. -->
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>distribution</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For its S3 client. -->
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>archiver</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>operator</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>client</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>dev.quoin</groupId>
          <artifactId>client.transport</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>lib.grpc</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>lib.grpc-jars</artifactId>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>itests.support</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The archiver reads a base snapshot with these. -->
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>api</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>env</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>snapshot</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>-XX:TieredStopAtLevel=1 ${test.heap} -XX:+UseSerialGC -Dio.netty.jfr.enabled=false
            -Dsun.net.inetaddr.ttl=0 -Dsun.net.inetaddr.negative.ttl=0</argLine>
          <systemPropertyVariables>
            <quoin.home>${quoin.home}</quoin.home>
            <peers>${peers}</peers>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>full</id>
      <activation>
        <property>
          <name>full</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <!-- The tests run in the node's namespaces, where they reach pods and the cluster's DNS. -->
              <jvm>${project.basedir}/src/test/node/bin/java</jvm>
              <environmentVariables>
                <JAVA_HOME>${java.home}</JAVA_HOME>
                <QUOIN_DISTRIBUTION>${quoin.home}</QUOIN_DISTRIBUTION>
                <QUOIN_IMAGE>${project.build.directory}/quoin-image.tar</QUOIN_IMAGE>
                <COUNTER_IMAGE>${project.build.directory}/counter-image.tar</COUNTER_IMAGE>
                <MAVEN_REPOSITORY>${settings.localRepository}</MAVEN_REPOSITORY>
              </environmentVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
