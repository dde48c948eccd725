<?xml version="1.0" encoding="UTF-8"?>
<!-- Jib's settings for ./build, which stages the files. Not a module of the main build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.quoin</groupId>
  <artifactId>image</artifactId>
  <version>0</version>
  <description>The container image</description>

  <build>
    <directory>${image.work}/jib</directory>
    <outputDirectory>${image.work}/no-classes</outputDirectory>
    <plugins>
      <plugin>
        <groupId>com.google.cloud.tools</groupId>
        <artifactId>jib-maven-plugin</artifactId>
        <version>3.5.4</version>
        <configuration>
          <from>
            <image>${image.base}</image>
            <platforms>
              <platform>
                <os>linux</os>
                <architecture>${image.architecture}</architecture>
              </platform>
            </platforms>
          </from>
          <to>
            <image>${image.tag}</image>
          </to>
          <container>
            <!-- As in etcd's image: no entry point, so that any command can be named. -->
            <entrypoint>INHERIT</entrypoint>
            <args>
              <arg>/usr/local/bin/etcd</arg>
            </args>
            <user>1000:1000</user>
            <workingDirectory>/var/lib/etcd</workingDirectory>
            <environment>
              <JAVA_HOME>/opt/java</JAVA_HOME>
              <PATH>/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/java/bin</PATH>
              <QUOIN_SHARE_CLASSES>use</QUOIN_SHARE_CLASSES>
            </environment>
            <ports>
              <port>2379</port>
              <port>2380</port>
            </ports>
            <labels>
              <org.opencontainers.image.title>Quoin</org.opencontainers.image.title>
              <org.opencontainers.image.version>${image.version}</org.opencontainers.image.version>
            </labels>
            <!-- The class caches are valid only for jars with this time; ./build sets the same. -->
            <filesModificationTime>EPOCH_PLUS_SECOND</filesModificationTime>
          </container>
          <extraDirectories>
            <paths>
              <path>${image.work}/layers/system</path>
              <path>${image.work}/layers/java</path>
              <path>${image.work}/layers/quoin</path>
            </paths>
            <permissions>
              <permission>
                <file>{/bin,/usr/bin,/usr/local/bin,/opt/java/bin,/opt/quoin/bin}/*</file>
                <mode>755</mode>
              </permission>
              <permission>
                <file>{/opt/java/lib/jspawnhelper,/**/ld-*.so*,/**/ld64.so*}</file>
                <mode>755</mode>
              </permission>
              <!-- Jib cannot set owners, and a pod may run as any user. -->
              <permission>
                <file>{/tmp,/var/etcd,/var/lib/etcd}</file>
                <mode>777</mode>
              </permission>
            </permissions>
          </extraDirectories>
          <outputPaths>
            <tar>${image.work}/image.tar</tar>
          </outputPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
