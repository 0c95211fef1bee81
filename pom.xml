<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.rafty</groupId>
  <artifactId>rafty-vertx-parent</artifactId>
  <version>0.2.0-SNAPSHOT</version>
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
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2027-01-10T00:00:00Z</project.build.outputTimestamp>
    <!-- exec:java runs in the examples alone, also where the library is built along with them -->
    <exec.skip>true</exec.skip>
    <exec.mainClass>io.rafty.vertx.examples.KeyValueExample</exec.mainClass>
    <vertx.version>5.2.5</vertx.version>
    <junit.version>6.1.3</junit.version>
    <jmh.version>1.37</jmh.version>
    <picocli.version>4.7.7</picocli.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <micrometer.version>1.18.1</micrometer.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <jackson.version>2.23.1</jackson.version>
    <jackson3.version>3.3.1</jackson3.version>
    <jackson-annotations.version>2.23</jackson-annotations.version>
    <kotlin.version>2.5.0</kotlin.version>
    <jspecify.version>1.0.1</jspecify.version>
    <!-- The profile 'full' checks the Javadoc comments, together with the other linters. -->
    <javac.doclint>none</javac.doclint>
    <!-- Surefire's own properties. Modules with many tests raise forkCount, since tests mostly wait for elections. -->
    <excludedGroups>full,trials</excludedGroups>
    <forkCount>1</forkCount>
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <surefire.timeout>3600</surefire.timeout>
    <!-- The optimizing compiler costs more than it gains in a JVM that runs for less than a minute. -->
    <argLine>-Xmx2g -XX:+UseSerialGC -XX:TieredStopAtLevel=1</argLine>
    <!-- The module 'tests' runs the classes with this tag in an execution of their own. -->
    <simulated.tag>simulated</simulated.tag>
    <simulated.phase>test</simulated.phase>
    <!-- How many seeds each random search tries: quick, full or long. See the class Depth. -->
    <rafty.search>quick</rafty.search>
    <!-- The first seed of each random search: a number, or 'random' -->
    <rafty.search.from>0</rafty.search.from>
    <!-- The seeds of each StateMachineCheck in the examples; empty for the number that the example sets -->
    <testkit.seeds>1</testkit.seeds>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.rafty</groupId>
        <artifactId>test-support</artifactId>
        <version>${project.version}</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <!-- Both come before Vert.x, which selects older versions. -->
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>tools.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson3.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-dependencies</artifactId>
        <version>${vertx.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <!-- The next four are not available in ${vertx.version}, so they have their newest versions. -->
        <groupId>io.vertx</groupId>
        <artifactId>vertx-eventbus-bridge-common</artifactId>
        <version>5.2.4</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-auth-jwt</artifactId>
        <version>5.2.3</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-config</artifactId>
        <version>5.2.4</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-config-yaml</artifactId>
        <version>5.2.3</version>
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
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <showDeprecation>true</showDeprecation>
            <!-- for tests only, as in Surefire: they and their fixtures share the packages of several modules -->
            <useModulePath>false</useModulePath>
            <compilerArgs>
              <!-- 'exports' wants optional modules to be transitive, and then no program would compile without them -->
              <arg>-Xlint:all,-processing,-serial,-classfile,-exports</arg>
              <arg>-Xdoclint:${javac.doclint}</arg>
              <arg>-Werror</arg>
              <!-- otherwise the JVM generates classes for each shape of concatenation while a server starts -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <useModulePath>false</useModulePath>
            <!-- the default order depends on the file system, and may start the longest test last -->
            <runOrder>alphabetical</runOrder>
            <systemPropertyVariables>
              <rafty.search>${rafty.search}</rafty.search>
              <rafty.search.from>${rafty.search.from}</rafty.search.from>
              <!-- Vert.x copies each key into a store in memory, whose password took most of the time of TLS tests -->
              <keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
            </systemPropertyVariables>
            <includes>
              <include>**/*Test.java</include>
            </includes>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.9.1</version>
        </plugin>
        <plugin>
          <groupId>org.asciidoctor</groupId>
          <artifactId>asciidoctor-maven-plugin</artifactId>
          <version>3.3.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>tools</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>${maven.compiler.release}</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>3.10</version>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>trials</id>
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
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The benchmarks download the libraries that they compare with. 'full' and 'trials' build them, too. -->
      <id>benchmarks</id>
      <modules>
        <module>benchmarks</module>
      </modules>
    </profile>
    <profile>
      <!-- What CI runs: all tests, more seeds, the linter, the type checker, and the site of the manual -->
      <id>full</id>
      <modules>
        <module>benchmarks</module>
        <module>src-docs</module>
      </modules>
      <properties>
        <excludedGroups>trials</excludedGroups>
        <rafty.search>full</rafty.search>
        <testkit.seeds/>
        <!-- comments are not demanded where names say all: Checkstyle demands them of public types -->
        <javac.doclint>all,-missing</javac.doclint>
        <lint.folder>${maven.multiModuleProjectDirectory}/.mvn/lint</lint.folder>
        <checkstyle.version>14.6.0</checkstyle.version>
        <errorprone.version>2.54.0</errorprone.version>
        <nullaway.version>0.14.4</nullaway.version>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>properties-maven-plugin</artifactId>
            <version>1.5.0</version>
            <executions>
              <execution>
                <!-- sets lint.exempt -->
                <phase>initialize</phase>
                <goals>
                  <goal>read-project-properties</goal>
                </goals>
                <configuration>
                  <files>${lint.folder}/exempt.properties</files>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-checkstyle-plugin</artifactId>
            <version>3.6.0</version>
            <!-- runs once, for the files of all modules -->
            <inherited>false</inherited>
            <dependencies>
              <dependency>
                <groupId>com.puppycrawl.tools</groupId>
                <artifactId>checkstyle</artifactId>
                <version>${checkstyle.version}</version>
              </dependency>
            </dependencies>
            <configuration>
              <sourceDirectories>${project.basedir}</sourceDirectories>
              <testSourceDirectories/>
              <includeResources>false</includeResources>
              <includeTestResources>false</includeTestResources>
            </configuration>
            <executions>
              <execution>
                <id>new-files</id>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <configLocation>${lint.folder}/checkstyle.xml</configLocation>
                  <cacheFile>${project.build.directory}/checkstyle-new-files</cacheFile>
                  <includes>**/src/*/java/**/*.java</includes>
                  <excludes>**/target/**,${lint.exempt}</excludes>
                </configuration>
              </execution>
              <execution>
                <id>all-files</id>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <configLocation>${lint.folder}/conventions.xml</configLocation>
                  <includes>**/*.java,**/*.adoc,**/*.md,**/*.xml,**/*.json,**/*.properties,**/*.y*ml,.ci/*</includes>
                  <excludes>**/target/**,data/**,*/data/**,.mvn/**,.idea/**,.vscode/**</excludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <!-- Compiles the new main sources again, only for the findings. The goal 'compile' would replace the
                     module's artifact. .mvn/jvm.config opens javac for Error Prone. -->
                <id>error-prone</id>
                <phase>verify</phase>
                <goals>
                  <goal>testCompile</goal>
                </goals>
                <configuration>
                  <compileSourceRoots>${project.basedir}</compileSourceRoots>
                  <testIncludes>src/main/java/**/*.java,starter/src/main/java/**/*.java</testIncludes>
                  <testExcludes>**/module-info.java,${lint.exempt}</testExcludes>
                  <outputDirectory>${project.build.directory}/error-prone</outputDirectory>
                  <useIncrementalCompilation>false</useIncrementalCompilation>
                  <proc>none</proc>
                  <compilerArgs combine.self="override">
                    <arg>-Werror</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <!-- Off: ordinals are part of the formats; @InlineMe would need a dependency -->
                    <arg>-Xplugin:ErrorProne -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.rafty,example -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.* -Xep:DefaultLocale:ERROR -Xep:EnumOrdinal:OFF -Xep:InlineMeSuggester:OFF</arg>
                  </compilerArgs>
                  <annotationProcessorPaths combine.self="override">
                    <path>
                      <groupId>com.google.errorprone</groupId>
                      <artifactId>error_prone_core</artifactId>
                      <version>${errorprone.version}</version>
                    </path>
                    <path>
                      <groupId>com.uber.nullaway</groupId>
                      <artifactId>nullaway</artifactId>
                      <version>${nullaway.version}</version>
                    </path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>de.thetaphi</groupId>
            <artifactId>forbiddenapis</artifactId>
            <version>3.11</version>
            <configuration>
              <failOnMissingClasses>false</failOnMissingClasses>
              <ignoreSignaturesOfMissingClasses>true</ignoreSignaturesOfMissingClasses>
            </configuration>
            <executions>
              <execution>
                <!-- No production class depends on the default locale, charset or time zone. -->
                <id>default-locale</id>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <bundledSignatures>jdk-unsafe-25</bundledSignatures>
                </configuration>
              </execution>
              <execution>
                <id>waiting</id>
                <goals>
                  <goal>check</goal>
                  <goal>testCheck</goal>
                </goals>
                <configuration>
                  <signaturesFiles>${lint.folder}/forbidden/waiting.txt</signaturesFiles>
                  <excludes>**/jmh_generated/**</excludes>
                </configuration>
              </execution>
              <execution>
                <!-- These programs limit the time of their shutdown hook, which no simulator runs. -->
                <id>timers</id>
                <goals>
                  <goal>check</goal>
                  <goal>testCheck</goal>
                </goals>
                <configuration>
                  <signaturesFiles>${lint.folder}/forbidden/timers.txt</signaturesFiles>
                  <excludes>
                    <exclude>**/jmh_generated/**</exclude>
                    <exclude>example/Inventory.class</exclude>
                    <exclude>**/examples/MinimalApplication.class</exclude>
                    <exclude>**/examples/cluster/ClusteredApplication.class</exclude>
                    <exclude>**/examples/conduit/Conduit.class</exclude>
                    <exclude>**/examples/rocks/StoreServer.class</exclude>
                  </excludes>
                </configuration>
              </execution>
              <execution>
                <!-- ArchitectureTest has this rule for the library. -->
                <id>reflection</id>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <signaturesFiles>${lint.folder}/forbidden/reflection.txt</signaturesFiles>
                  <includes>**/examples/**/*.class,**/benchmarks/**/*.class</includes>
                  <excludes>**/jmh_generated/**</excludes>
                </configuration>
              </execution>
              <execution>
                <!-- Each kind of input has one reader. The next three rules exclude only the classes that own the rule. -->
                <id>bodies</id>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <signaturesFiles>${lint.folder}/forbidden/bodies.txt</signaturesFiles>
                  <excludes>**/benchmarks/**,**/Bodies.class</excludes>
                </configuration>
              </execution>
              <execution>
                <id>responses</id>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <signaturesFiles>${lint.folder}/forbidden/responses.txt</signaturesFiles>
                  <excludes>**/benchmarks/**,**/Bodies.class,**/Statuses.class,**/RaftRouter.class,**/ServerExchange.class,**/ServerSentEvents.class,**/RaftMonitoring.class,**/ServerPort.class,**/Connections.class,**/PageFile.class</excludes>
                </configuration>
              </execution>
              <execution>
                <id>host-names</id>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <signaturesFiles>${lint.folder}/forbidden/host-names.txt</signaturesFiles>
                  <excludes>**/benchmarks/**,**/NameLookup.class,**/tool/internal/remote/Server.class,**/examples/TrainingRun.class,**/examples/custom/WebClientPeers.class,**/HttpPeers.class,**/HttpTransport.class,**/MemberProbe.class,**/FreePorts.class</excludes>
                </configuration>
              </execution>
              <execution>
                <!-- The starter project is compiled with the tests of the examples. -->
                <id>starter</id>
                <goals>
                  <goal>testCheck</goal>
                </goals>
                <configuration>
                  <signaturesFiles>
                    <signaturesFile>${lint.folder}/forbidden/reflection.txt</signaturesFile>
                    <signaturesFile>${lint.folder}/forbidden/bodies.txt</signaturesFile>
                    <signaturesFile>${lint.folder}/forbidden/responses.txt</signaturesFile>
                    <signaturesFile>${lint.folder}/forbidden/host-names.txt</signaturesFile>
                  </signaturesFiles>
                  <includes>example/**</includes>
                  <excludes>**/*Test*.class</excludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- -Dtest=NAME runs that test whatever its tags, and prints its output. -->
      <id>named-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups/>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
        <!-- A run with many seeds can take hours. JUnit's timeout still ends a test that hangs. -->
        <surefire.timeout>0</surefire.timeout>
        <argLine>-Xmx3g -XX:+UseParallelGC</argLine>
        <simulated.tag>no-such-tag</simulated.tag>
        <simulated.phase>none</simulated.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <executions>
              <execution>
                <!-- Surefire would fail in every module that lacks the test. It fails here only in the last module,
                     and only if no earlier module has run a test. -->
                <id>fail-if-no-module-has-the-test</id>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>bsh-property</goal>
                </goals>
                <configuration>
                  <properties>lastChance</properties>
                  <source><![CDATA[
                    lastChance = true;
                    for (other : session.getProjects()) {
                      if (other != project && other.getPackaging().equals("jar")) {
                        if (session.getResult().getBuildSummary(other) == null) lastChance = false;
                        reports = new File(other.getBuild().getDirectory(), "surefire-reports").listFiles();
                        for (report : reports == null ? new File[0] : reports) {
                          if (report.lastModified() >= session.getStartTime().getTime()) lastChance = false;
                        }
                      }
                    }
                  ]]></source>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <failIfNoSpecifiedTests>${lastChance}</failIfNoSpecifiedTests>
              <failIfNoTests>${lastChance}</failIfNoTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The long search: all seeds and all planted bugs, but no processes and no browser -->
      <id>search</id>
      <properties>
        <excludedGroups/>
        <rafty.search>long</rafty.search>
        <rafty.search.from>random</rafty.search.from>
        <surefire.timeout>0</surefire.timeout>
        <argLine>-Xmx3g -XX:+UseParallelGC</argLine>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <!-- a randomized test does about ten times its usual work, so the limit for a hanging test grows too -->
                <junit.jupiter.execution.timeout.default>30 m</junit.jupiter.execution.timeout.default>
              </systemPropertyVariables>
              <includes combine.children="append">
                <include>**/*MutationTrial.java</include>
              </includes>
              <excludes>
                <exclude>**/kill/**</exclude>
                <exclude>**/page/**</exclude>
                <exclude>**/*$*</exclude>
              </excludes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The long search, and all tests that take long, measure time or use other libraries -->
      <id>trials</id>
      <modules>
        <module>benchmarks</module>
      </modules>
      <properties>
        <excludedGroups/>
        <rafty.search>long</rafty.search>
        <testkit.seeds/>
        <surefire.timeout>0</surefire.timeout>
        <!-- ExplorerTrial retains about 2 GB -->
        <argLine>-Xmx4g</argLine>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <!-- trials measure time and use fixed ports -->
              <forkCount>1</forkCount>
              <systemPropertyVariables>
                <!-- as in the profile 'search' -->
                <junit.jupiter.execution.timeout.default>30 m</junit.jupiter.execution.timeout.default>
              </systemPropertyVariables>
              <includes combine.children="append">
                <include>**/*Trial.java</include>
              </includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- checks and signs: src-docs/contributing.adoc -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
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
            <version>0.12.0</version>
            <extensions>true</extensions>
            <configuration>
              <publishingServerId>central</publishingServerId>
              <!-- a release cannot be taken back: the maintainer confirms it in the portal -->
              <autoPublish>false</autoPublish>
              <excludeArtifacts>test-support</excludeArtifacts>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
