<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.example</groupId>
    <artifactId>parts</artifactId>
    <version>1.0.0</version>
  </parent>
  <artifactId>slowwal</artifactId>
</project>
