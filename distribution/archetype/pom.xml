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
  <artifactId>quoin-archetype</artifactId>
  <name>Quoin archetype</name>
  <description>Generates a project with a bundle for Quoin, its Pax Exam test and a distribution</description>

  <properties>
    <examples>${project.basedir}/../examples</examples>
    <templates>${project.build.outputDirectory}/archetype-resources</templates>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>templates</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy todir="${templates}" overwrite="true">
                  <fileset dir="${examples}/custom-distribution" includes="pom.xml,distribution/pom.xml"/>
                </copy>
                <copy todir="${templates}/bundle" overwrite="true">
                  <fileset dir="${examples}/pax-exam" includes="pom.xml,src/**/*.java"/>
                  <filtermapper>
                    <replaceregex pattern="com.example.visits." replace=""/>
                  </filtermapper>
                </copy>
                <!-- A property gets its dollar sign last, so that this build does not expand it. -->
                <replace dir="${templates}" encoding="UTF-8">
                  <replacefilter token="com.example.visits" value="%{package}"/>
                  <replacefilter token=">com.example&lt;" value=">%{groupId}&lt;"/>
                  <replacefilter token=">1.0.0&lt;" value=">%{version}&lt;"/>
                  <replacefilter token="&lt;module>greeting&lt;" value="&lt;module>bundle&lt;"/>
                  <replacefilter token=">greeting&lt;" value=">%{artifactId}&lt;"/>
                  <replacefilter token=">visits&lt;" value=">%{artifactId}&lt;"/>
                  <replacefilter token=">custom-etcd&lt;" value=">%{artifactId}-project&lt;"/>
                  <replacefilter token=">my-etcd&lt;" value=">%{artifactId}-etcd&lt;"/>
                  <replacefilter token=">api-v3,storage-memory&lt;" value=">quoin&lt;"/>
                </replace>
                <replace dir="${templates}" encoding="UTF-8" token="%{" value="$${"/>
                <replaceregexp file="${templates}/bundle/pom.xml" encoding="UTF-8"
                               match="(\s*&lt;dependency>\s*&lt;groupId>dev.quoin&lt;/groupId>\s*&lt;artifactId>)client(&lt;[\s\S]*?&lt;/dependency>)"
                               replace="\1api\2\0"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Maven Central demands both jars. -->
      <plugin>
        <artifactId>maven-source-plugin</artifactId>
        <configuration>
          <excludeResources>false</excludeResources>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>javadoc</id>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>javadoc</classifier>
              <classesDirectory>${project.basedir}</classesDirectory>
              <includes>
                <include>README.md</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
