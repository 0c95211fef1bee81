<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>stack</groupId>
  <artifactId>quarkus</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <!-- only for Quarkus 3, which runs on Vert.x 4 -->
    <module>relocated</module>
    <module>app</module>
  </modules>
</project>
