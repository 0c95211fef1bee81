<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rafty</groupId>
    <artifactId>rafty-vertx-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>rafty-vertx-library</artifactId>
  <packaging>pom</packaging>
  <name>rafty-vertx: the library</name>
  <description>What the modules of rafty-vertx have in common</description>

  <modules>
    <module>core</module>
    <module>client</module>
    <module>shared</module>
    <module>cluster</module>
    <module>ops</module>
    <module>testkit</module>
    <module>bom</module>
    <module>tests</module>
    <module>tck</module>
  </modules>

  <properties>
    <!-- -Dtest=NAME visits every module -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
  </properties>

  <dependencies>
    <!-- @DataObject, for applications that generate code with our options as a type; not needed to run -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-codegen-api</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource>
        <directory>src/test/resources</directory>
      </testResource>
      <!-- The fixtures and JUnit's settings, of the core. A test jar would be published with the core, and Maven could
           not resolve it for the README's "compile exec:java". -->
      <testResource>
        <directory>../core/target/test-classes</directory>
        <excludes>
          <exclude>**/*Test.class</exclude>
          <exclude>**/*Test$*.class</exclude>
        </excludes>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <proc>none</proc>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-source-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>licence</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <!-- a folder for each module, so that nothing overlaps in the fat jar of an application -->
              <outputDirectory>${project.build.outputDirectory}/META-INF/${project.artifactId}</outputDirectory>
              <resources>
                <resource>
                  <directory>${maven.multiModuleProjectDirectory}</directory>
                  <includes>
                    <include>LICENSE</include>
                  </includes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- PIT runs the tests itself, in the module 'tests' -->
      <id>mutations</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <skipTests>true</skipTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <!-- as the compiler: comments are not demanded where names say all -->
              <doclint>all,-missing</doclint>
              <failOnWarnings>true</failOnWarnings>
              <quiet>true</quiet>
              <notimestamp>true</notimestamp>
              <detectLinks>false</detectLinks>
              <detectOfflineLinks>false</detectOfflineLinks>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <!-- the API as in the manual; as a module, Javadoc 17 fails on the hidden types that 'node' names -->
                  <legacyMode>true</legacyMode>
                  <sourcepath>${project.basedir}/src/main/java/io</sourcepath>
                  <additionalDependencies>
                    <additionalDependency>
                      <groupId>io.rafty</groupId>
                      <artifactId>${project.artifactId}</artifactId>
                      <version>${project.version}</version>
                    </additionalDependency>
                  </additionalDependencies>
                  <sourceFileIncludes>
                    <include>rafty/vertx/*.java</include>
                    <include>rafty/vertx/client/*.java</include>
                    <include>rafty/vertx/cluster/*.java</include>
                    <include>rafty/vertx/health/*.java</include>
                    <include>rafty/vertx/http/*.java</include>
                    <include>rafty/vertx/kv/*.java</include>
                    <include>rafty/vertx/log/*.java</include>
                    <include>rafty/vertx/message/*.java</include>
                    <include>rafty/vertx/metrics/*.java</include>
                    <include>rafty/vertx/page/*.java</include>
                    <include>rafty/vertx/service/*.java</include>
                    <include>rafty/vertx/shared/*.java</include>
                    <include>rafty/vertx/spi/*.java</include>
                    <include>rafty/vertx/status/*.java</include>
                    <include>rafty/vertx/testkit/*.java</include>
                  </sourceFileIncludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
