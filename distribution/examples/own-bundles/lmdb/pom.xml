<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.example</groupId>
    <artifactId>parts</artifactId>
    <version>1.0.0</version>
  </parent>
  <artifactId>lmdb</artifactId>
  <dependencies>
    <!-- The bundle embeds it (see bnd.bnd), so a distribution must not install it. -->
    <dependency>
      <groupId>org.lmdbjava</groupId>
      <artifactId>lmdbjava</artifactId>
      <version>0.10.0</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>backend-contract</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
