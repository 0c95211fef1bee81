<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- not the library, whose plugins expect sources -->
  <parent>
    <groupId>io.rafty</groupId>
    <artifactId>rafty-vertx-parent</artifactId>
    <version>0.2.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>rafty-vertx-bom</artifactId>
  <packaging>pom</packaging>
  <name>rafty-vertx: bill of materials</name>
  <description>One version for all modules of rafty-vertx</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.rafty</groupId>
        <artifactId>rafty-vertx-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rafty</groupId>
        <artifactId>rafty-vertx</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rafty</groupId>
        <artifactId>rafty-vertx-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rafty</groupId>
        <artifactId>rafty-vertx-shared</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rafty</groupId>
        <artifactId>rafty-vertx-cluster</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rafty</groupId>
        <artifactId>rafty-vertx-ops</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rafty</groupId>
        <artifactId>rafty-vertx-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.rafty</groupId>
        <artifactId>rafty-vertx-tests</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Not published: with these, "-pl rafty-vertx/bom -am" builds the whole library -->
  <dependencies>
    <dependency>
      <groupId>io.rafty</groupId>
      <artifactId>rafty-vertx-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rafty</groupId>
      <artifactId>rafty-vertx-shared</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rafty</groupId>
      <artifactId>rafty-vertx-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rafty</groupId>
      <artifactId>rafty-vertx-ops</artifactId>
    </dependency>
    <dependency>
      <groupId>io.rafty</groupId>
      <artifactId>rafty-vertx-testkit</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- drops the parent, which would impose its versions of Vert.x, JUnit and Micrometer on applications -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.10.2</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <updatePomFile>true</updatePomFile>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <pomElements>
                <dependencyManagement>interpolate</dependencyManagement>
                <dependencies>remove</dependencies>
              </pomElements>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
