<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>

  <!-- Copy this folder: it needs nothing around it. "mvn package" runs the tests, and builds target/bookings.jar. -->
  <groupId>example</groupId>
  <artifactId>bookings</artifactId>
  <version>1</version>

  <properties>
    <java.version>25</java.version>
    <rafty-vertx.version>0.2.0-SNAPSHOT</rafty-vertx.version>
    <!-- Spring Boot 3.5 and 4.0 choose an older Netty than Vert.x needs. With them, enable the next line. -->
    <!-- <netty.version>4.2.22.Final</netty.version> -->
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.rafty</groupId>
      <artifactId>rafty-vertx</artifactId>
      <version>${rafty-vertx.version}</version>
    </dependency>
    <!-- these two are for the probes and meters -->
    <dependency>
      <groupId>io.rafty</groupId>
      <artifactId>rafty-vertx-ops</artifactId>
      <version>${rafty-vertx.version}</version>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-health-check</artifactId>
      <version>5.2.5</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-web</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-security</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-validation</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>bookings</finalName>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
