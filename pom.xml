<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.rafty</groupId>
  <artifactId>rafty-vertx-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>rafty-vertx: parent</name>
  <description>Raft consensus for Vert.x applications</description>
  <licenses>
    <license>
      <name>Apache License, Version 2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <!-- The project has no public home yet. The profile 'release' fails until its owner has filled these in. -->
  <url>UNSET</url>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false"
       child.scm.developerConnection.inherit.append.path="false">
    <url>UNSET</url>
    <connection>UNSET</connection>
    <developerConnection>${project.scm.connection}</developerConnection>
  </scm>
  <developers>
    <developer>
      <name>UNSET</name>
      <email>UNSET</email>
    </developer>
  </developers>

  <modules>
    <module>rafty-vertx</module>
    <module>rafty-vertx-examples</module>
    <module>benchmarks</module>
    <module>src-docs</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-23T00:00:00Z</project.build.outputTimestamp>
    <!-- exec:java runs in the examples alone, also where the library is built along with them -->
    <exec.skip>true</exec.skip>
    <exec.mainClass>io.rafty.vertx.examples.KeyValueExample</exec.mainClass>
    <vertx.version>5.2.3</vertx.version>
    <junit.version>5.14.1</junit.version>
    <jmh.version>1.37</jmh.version>
    <picocli.version>4.7.7</picocli.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <micrometer.version>1.15.4</micrometer.version>
    <rocksdb.version>10.2.1</rocksdb.version>
    <jspecify.version>1.0.0</jspecify.version>
    <!-- What verify runs; the profile 'trials' adds what measures time, lasts long or drives other libraries -->
    <tests>**/*Test.java</tests>
    <tests.without>none</tests.without>
    <tests.without.tag>trials</tests.without.tag>
    <tests.seconds>3600</tests.seconds>
    <!-- A module may set these two. Each further JVM loads and compiles the library again, which pays only where
         tests wait for elections. The second compiler costs more than it gains in what runs for seconds only. -->
    <tests.jvms>1</tests.jvms>
    <tests.compilers>-XX:TieredStopAtLevel=1</tests.compilers>
    <!-- less inlining: half as much time goes into the second compiler -->
    <tests.both.compilers>-XX:FreqInlineSize=75 -XX:InlineSmallCode=500</tests.both.compilers>
    <tests.forks>${tests.jvms}</tests.forks>
    <tests.java.options>-Xmx2g -XX:+UseSerialGC ${tests.compilers}</tests.java.options>
    <tests.java.pages/>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-stack-depchain</artifactId>
        <version>${vertx.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- @Nullable, for NullAway; applications need it neither to compile nor to run -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.13.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <showDeprecation>true</showDeprecation>
            <!-- for tests only, as in Surefire: they and their fixtures share the packages of several modules -->
            <useModulePath>false</useModulePath>
            <compilerArgs>
              <!-- 'exports' wants optional modules to be transitive, and then no program would compile without them -->
              <arg>-Xlint:all,-processing,-serial,-classfile,-exports</arg>
              <!-- comments are not demanded where names say all: TidyTest demands them of public types -->
              <arg>-Xdoclint:all,-missing</arg>
              <arg>-Werror</arg>
              <!-- otherwise the JVM generates classes for each shape of concatenation while a server starts -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.2</version>
          <configuration>
            <redirectTestOutputToFile>false</redirectTestOutputToFile>
            <useModulePath>false</useModulePath>
            <trimStackTrace>false</trimStackTrace>
            <forkCount>${tests.forks}</forkCount>
            <argLine>${tests.java.pages} ${tests.java.options}</argLine>
            <systemPropertyVariables>
              <!-- Vert.x copies each key into a store in memory, whose password took most of the time of TLS tests -->
              <keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
            </systemPropertyVariables>
            <excludedGroups>${tests.without.tag}</excludedGroups>
            <includes>
              <include>${tests}</include>
            </includes>
            <excludes>
              <exclude>**/*$*</exclude>
              <exclude>${tests.without}</exclude>
            </excludes>
            <!-- when even the limit of a test cannot end it -->
            <forkedProcessTimeoutInSeconds>${tests.seconds}</forkedProcessTimeoutInSeconds>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.11.2</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.3</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.3</version>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.6.0</version>
          <executions>
            <execution>
              <id>trials</id>
              <phase>generate-test-sources</phase>
              <goals>
                <goal>add-test-source</goal>
              </goals>
              <configuration>
                <sources>
                  <source>src/trials/java</source>
                </sources>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.asciidoctor</groupId>
          <artifactId>asciidoctor-maven-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!-- Without the tests: verify -DskipTests -Plint -->
      <id>lint</id>
      <activation>
        <property>
          <name>!skipTests</name>
        </property>
      </activation>
      <modules>
        <module>.mvn/lint</module>
      </modules>
      <build>
        <plugins>
          <plugin>
            <!-- No main class, new or old, may depend on the default locale, charset or time zone. -->
            <groupId>de.thetaphi</groupId>
            <artifactId>forbiddenapis</artifactId>
            <version>3.11</version>
            <executions>
              <execution>
                <id>no-default-locale</id>
                <phase>verify</phase>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <bundledSignatures>
                    <bundledSignature>jdk-unsafe-17</bundledSignature>
                  </bundledSignatures>
                  <failOnMissingClasses>false</failOnMissingClasses>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>quick</id>
      <properties>
        <tests.without>%regex[.*/(client|kill|mutation|page|shared|tool|release|verticle)/.*|.*/SharedDataTest.*]</tests.without>
      </properties>
    </profile>
    <profile>
      <!-- Large pages save the tests a twelfth of their time. -->
      <id>large-pages</id>
      <activation>
        <file>
          <exists>/sys/kernel/mm/transparent_hugepage/enabled</exists>
        </file>
      </activation>
      <properties>
        <tests.java.pages>-XX:+UseTransparentHugePages</tests.java.pages>
      </properties>
    </profile>
    <profile>
      <!-- -Dtest=NAME runs all of that test, also the methods that verify leaves to the trials -->
      <id>named-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <tests.without.tag>none-at-all</tests.without.tag>
      </properties>
    </profile>
    <profile>
      <!-- The long search: the tests with the long counts of Depth, and all planted bugs; no processes, no browser -->
      <id>search</id>
      <properties>
        <tests>**/*Test.java,**/*MutationTrial.java</tests>
        <tests.without>%regex[.*/(kill|page)/.*]</tests.without>
        <tests.without.tag>none-at-all</tests.without.tag>
        <tests.seconds>0</tests.seconds>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <rafty.search.long>true</rafty.search.long>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <id>trials</id>
      <properties>
        <tests>**/*Test.java,**/*Trial.java</tests>
        <tests.without.tag>none-at-all</tests.without.tag>
        <tests.forks>1</tests.forks>
        <tests.seconds>0</tests.seconds>
        <tests.java.options>-Xmx2g</tests.java.options>
        <tests.java.pages/>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <rafty.search.long>true</rafty.search.long>
                  <!-- for OneModuleAtATime -->
                  <tests.lock>${maven.multiModuleProjectDirectory}/rafty-vertx/core/target/trials.lock</tests.lock>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- checks and signs: src-docs/contributing.adoc -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireReleaseVersion>
                      <message>${project.version} is a snapshot: set the version as src-docs/contributing.adoc says</message>
                    </requireReleaseVersion>
                    <requireProperty>
                      <property>project.url</property>
                      <regex>https://.+</regex>
                      <regexMessage>Set url in pom.xml to the home page: https://...</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>project.scm.url</property>
                      <regex>https://.+</regex>
                      <regexMessage>Set scm/url in pom.xml to the page of the repository: https://...</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>project.scm.connection</property>
                      <regex>scm:git:.+</regex>
                      <regexMessage>Set scm/connection in pom.xml to the address to clone: scm:git:...</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>project.developers[0].name</property>
                      <regex>(?!UNSET).+</regex>
                      <regexMessage>Set developer/name in pom.xml to the name of the maintainer</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>project.developers[0].email</property>
                      <regex>.+@.+</regex>
                      <regexMessage>Set developer/email in pom.xml to the address of the maintainer</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- apart from 'release', so that a dry run has no means to upload -->
      <id>central</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.sonatype.central</groupId>
            <artifactId>central-publishing-maven-plugin</artifactId>
            <version>0.10.0</version>
            <extensions>true</extensions>
            <configuration>
              <publishingServerId>central</publishingServerId>
              <!-- a release cannot be taken back: the maintainer confirms it in the portal -->
              <autoPublish>false</autoPublish>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
