<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.example</groupId>
    <artifactId>parts</artifactId>
    <version>1.0.0</version>
  </parent>
  <artifactId>sqlite</artifactId>
  <dependencies>
    <!-- It is a bundle, and is installed beside the engine. -->
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
      <version>3.55.0.0</version>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>backend-contract</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
