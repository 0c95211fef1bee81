<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.rafty</groupId>
    <artifactId>rafty-vertx-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>rafty-vertx-docs</artifactId>
  <packaging>pom</packaging>
  <name>rafty-vertx: manual</name>

  <properties>
    <library>${project.basedir}/../rafty-vertx</library>
  </properties>

  <dependencies>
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
    <!-- what the sources may name -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-web-client</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>${picocli.version}</version>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-health-check</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <executions>
          <execution>
            <!-- of all modules together, before the pages that link to it -->
            <id>apidocs</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>javadoc-no-fork</goal>
            </goals>
            <configuration>
              <!-- below the module descriptors, to get one list of packages -->
              <sourcepath>${library}/core/src/main/java/io;${library}/client/src/main/java/io;${library}/shared/src/main/java/io;${library}/cluster/src/main/java/io;${library}/ops/src/main/java/io;${library}/testkit/src/main/java/io</sourcepath>
              <doctitle>rafty-vertx</doctitle>
              <windowtitle>rafty-vertx API</windowtitle>
              <header><![CDATA[<a href="{@docRoot}/../index.html">Manual</a>]]></header>
              <bottom>rafty-vertx ${project.version}</bottom>
              <use>false</use>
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
                <include>rafty/vertx/shared/*.java</include>
                <include>rafty/vertx/spi/*.java</include>
                <include>rafty/vertx/status/*.java</include>
                <include>rafty/vertx/testkit/*.java</include>
              </sourceFileIncludes>
              <groups>
                <group>
                  <title>Core</title>
                  <packages>io.rafty.vertx:io.rafty.vertx.http:io.rafty.vertx.log:io.rafty.vertx.kv</packages>
                </group>
                <group>
                  <title>Client and shared data</title>
                  <packages>io.rafty.vertx.client:io.rafty.vertx.shared</packages>
                </group>
                <group>
                  <title>Vert.x cluster manager</title>
                  <packages>io.rafty.vertx.cluster</packages>
                </group>
                <group>
                  <title>Monitoring</title>
                  <packages>io.rafty.vertx.metrics:io.rafty.vertx.health:io.rafty.vertx.status:io.rafty.vertx.page</packages>
                </group>
                <group>
                  <title>Test kit</title>
                  <packages>io.rafty.vertx.testkit</packages>
                </group>
                <group>
                  <title>Custom storage and transport</title>
                  <packages>io.rafty.vertx.spi:io.rafty.vertx.message</packages>
                </group>
              </groups>
              <doclint>none</doclint>
              <quiet>true</quiet>
              <notimestamp>true</notimestamp>
              <detectLinks>false</detectLinks>
              <detectOfflineLinks>false</detectOfflineLinks>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.asciidoctor</groupId>
        <artifactId>asciidoctor-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>html</id>
            <phase>package</phase>
            <goals>
              <goal>process-asciidoc</goal>
            </goals>
            <configuration>
              <sourceDirectory>${project.basedir}</sourceDirectory>
              <sourceDocumentExtensions>
                <extension>adoc</extension>
              </sourceDocumentExtensions>
              <outputDirectory>${project.build.directory}/html</outputDirectory>
              <requires>
                <require>${project.basedir}/site/site.rb</require>
              </requires>
              <resources>
                <resource>
                  <directory>${project.basedir}/site</directory>
                  <includes>
                    <include>*.css</include>
                    <include>*.js</include>
                  </includes>
                </resource>
                <resource>
                  <directory>${project.basedir}</directory>
                  <includes>
                    <include>images/**</include>
                  </includes>
                </resource>
                <resource>
                  <directory>${project.build.directory}/reports/apidocs</directory>
                  <targetPath>apidocs</targetPath>
                </resource>
              </resources>
              <attributes>
                <root>${project.basedir}/..</root>
                <version>${project.version}</version>
                <source-highlighter>rouge</source-highlighter>
                <sectanchors/>
              </attributes>
              <logHandler>
                <outputToConsole>true</outputToConsole>
                <failIf>
                  <!-- a broken reference is only told as information -->
                  <severity>INFO</severity>
                </failIf>
              </logHandler>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
