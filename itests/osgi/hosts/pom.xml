<?xml version="1.0" encoding="UTF-8"?>
<!-- KarafHost runs these two plugins to fetch the hosts' bundles, so that Karaf itself can stay offline. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>karaf-hosts</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <properties>
    <!-- The same as in Quoin's root pom. -->
    <karaf.version>4.4.10</karaf.version>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <outputDirectory>${project.basedir}</outputDirectory>
          <stripVersion>true</stripVersion>
          <artifactItems>
            <artifactItem>
              <groupId>org.apache.camel.karaf</groupId>
              <artifactId>apache-camel</artifactId>
              <version>3.22.4</version>
              <type>xml</type>
              <classifier>features</classifier>
            </artifactItem>
            <artifactItem>
              <groupId>org.apache.cxf.karaf</groupId>
              <artifactId>apache-cxf</artifactId>
              <version>3.6.10</version>
              <type>xml</type>
              <classifier>features</classifier>
            </artifactItem>
          </artifactItems>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.karaf.tooling</groupId>
        <artifactId>karaf-maven-plugin</artifactId>
        <version>${karaf.version}</version>
        <configuration>
          <descriptors>
            <descriptor>mvn:org.apache.karaf.features/standard/${karaf.version}/xml/features</descriptor>
            <descriptor>mvn:org.apache.karaf.features/specs/${karaf.version}/xml/features</descriptor>
            <descriptor>file:${project.basedir}/camel.xml</descriptor>
            <descriptor>file:${project.basedir}/cxf.xml</descriptor>
            <descriptor>file:${project.basedir}/features.xml</descriptor>
          </descriptors>
          <!-- The plugin does not follow a conditional to cxf-commands. -->
          <features>host-camel,host-cxf,host-scr,host-libraries,cxf-commands</features>
          <repository>${project.basedir}/repository</repository>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
