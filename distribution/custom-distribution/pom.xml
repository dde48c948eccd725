<?xml version="1.0" encoding="UTF-8"?>
<!--
  The parent of a distribution of one's own: takes the features named by quoin.features from Quoin's distribution, adds the
  project's dependencies as bundles, and packs target/<artifactId>-<version>.tar.gz. Nothing of Quoin's own build stands
  here, so that a project elsewhere inherits only this.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.quoin</groupId>
  <artifactId>custom-distribution</artifactId>
  <version>2.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Quoin custom-distribution</name>
  <description>Parent of a distribution of some features and of bundles of one's own</description>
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

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The distribution to take from. -->
    <quoin.version>2.1.0-SNAPSHOT</quoin.version>
    <!-- Names of features, separated by commas; see features/feature.xml of a distribution. -->
    <quoin.features>quoin</quoin.features>
    <!-- all, none, or names of programs in bin, separated by commas. -->
    <quoin.tools>all</quoin.tools>
    <!-- false leaves out the native cryptography library. -->
    <quoin.native-crypto>true</quoin.native-crypto>
    <!-- Further files to pack, by their paths in the unpacked distribution, separated by commas. -->
    <quoin.include/>
    <quoin.work>${project.build.directory}/quoin</quoin.work>
  </properties>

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

  <profiles>
    <!-- Active in what inherits, not here: the file stands beside this pom alone. -->
    <profile>
      <id>assemble</id>
      <activation>
        <file>
          <missing>${basedir}/PARENT.md</missing>
        </file>
      </activation>
      <build>
        <plugins>
          <!-- An earlier build may have copied a dependency that the project no longer has, or another version of one. -->
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>earlier-bundles</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <skip>false</skip>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets combine.self="override">
                    <fileset>
                      <directory>${quoin.work}/bundles</directory>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <version>3.11.0</version>
            <executions>
              <execution>
                <id>distribution</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>unpack</goal>
                </goals>
                <configuration>
                  <outputDirectory>${quoin.work}</outputDirectory>
                  <artifactItems>
                    <artifactItem>
                      <groupId>dev.quoin</groupId>
                      <artifactId>distribution</artifactId>
                      <version>${quoin.version}</version>
                      <type>tar.gz</type>
                    </artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
              <execution>
                <id>bundles</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>copy-dependencies</goal>
                </goals>
                <configuration>
                  <outputDirectory>${quoin.work}/bundles</outputDirectory>
                  <includeScope>runtime</includeScope>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.8.1</version>
            <executions>
              <execution>
                <id>assemble</id>
                <phase>package</phase>
                <goals>
                  <goal>java</goal>
                </goals>
                <configuration>
                  <mainClass>dev.quoin.launcher.DistributionCommand</mainClass>
                  <includeProjectDependencies>false</includeProjectDependencies>
                  <includePluginDependencies>true</includePluginDependencies>
                  <arguments>
                    <argument>--from=${quoin.work}/quoin-${quoin.version}</argument>
                    <argument>--features=${quoin.features}</argument>
                    <argument>--tools=${quoin.tools}</argument>
                    <argument>--native-crypto=${quoin.native-crypto}</argument>
                    <argument>--bundle=${quoin.work}/bundles</argument>
                    <argument>${quoin.include-option}</argument>
                    <argument>--output=${project.build.directory}/${project.build.finalName}.tar.gz</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
            <dependencies>
              <dependency>
                <groupId>dev.quoin</groupId>
                <artifactId>distribution</artifactId>
                <version>${quoin.version}</version>
              </dependency>
            </dependencies>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>3.9.1</version>
            <executions>
              <!-- quoin.version may name a release without this option. An argument cannot be left out, so another one is repeated. -->
              <execution>
                <id>include-option</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>regex-property</goal>
                </goals>
                <configuration>
                  <name>quoin.include-option</name>
                  <value>--include=${quoin.include}</value>
                  <regex>^--include=$</regex>
                  <replacement>--native-crypto=${quoin.native-crypto}</replacement>
                  <failIfNoMatch>false</failIfNoMatch>
                </configuration>
              </execution>
              <execution>
                <id>attach</id>
                <phase>package</phase>
                <goals>
                  <goal>attach-artifact</goal>
                </goals>
                <configuration>
                  <artifacts>
                    <artifact>
                      <file>${project.build.directory}/${project.build.finalName}.tar.gz</file>
                      <type>tar.gz</type>
                    </artifact>
                  </artifacts>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
