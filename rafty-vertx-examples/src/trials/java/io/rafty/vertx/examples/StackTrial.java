package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.examples.Typist.Step;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs each row of "Frameworks and versions" with a copy of its project in {@code stacks}, against the last commit.
 * That commit is installed in a repository below {@code target}, which also keeps the downloads.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class StackTrial {

  private static final Path ROOT = Newcomer.ROOT;
  private static final Path KEPT = Path.of("target", "stacks").toAbsolutePath();
  private static final Duration AT_MOST = Duration.ofMinutes(14);

  private static final String SPRING = "run -Dserver.address=localhost -Dserver.port=$http $raft stack.Echo";

  /** {@code build} leaves the class path in {@code cp}, and {@code run} starts a class of the project with it. */
  private static final String TOOLS = """
    mvn() { "$PROJECT/mvnw" -q -B -Dmaven.repo.local="$KEPT/m2" -Dmaven.repo.local.tail="$HOME/.m2/repository" \\
      "$@" >> maven.log 2>&1; }
    build() { mvn "$@" dependency:3.8.1:build-classpath -Dmdep.outputFile=cp; }
    run() { "${JAVA:-java}" -XX:TieredStopAtLevel=1 -cp "target/classes:$(cat cp)" "$@"; }
    """;

  @TempDir
  private Path folder;

  @BeforeAll
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  static void installTheLastCommit(@TempDir Path clone) throws IOException {
    Files.createDirectories(KEPT);
    type(clone, List.of(step("""
      commit=$(git -C "$PROJECT" rev-parse HEAD:rafty-vertx HEAD:pom.xml)
      [ "$commit" = "$(cat "$KEPT/installed")" ] || { git init -q . && git pull -q "$PROJECT" &&
        mvn -DskipTests -Dclass-data.skip -pl rafty-vertx/bom -am install && echo "$commit" > "$KEPT/installed"; }
      echo $?""", "0")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"5.1.0", "5.2.3"})
  void serversClientAndClusterManagerRunOnVertx(String version) throws IOException {
    List<Integer> ports = FreePorts.take(5);
    in("plain", step("build compile -Dvertx.version=" + version + "; grep -o 'vertx-core-[0-9.]*jar' cp",
      "vertx-core-" + version + ".jar"), step("""
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=stack \\
        -addext subjectAltName=DNS:localhost -keyout key.pem -out cert.pem
      run -Drafty.cluster.port=%1$d -Drafty.cluster.loopbackPorts=2 \\
        stack.Everything %3$d %4$d %5$d""".formatted(ports.toArray()),
      "over TLS\nover the bus\nin a map"));
  }

  @Test
  void vertx4StartsBesideTheJarsAndTheLibraryRefusesIt() throws IOException {
    String refusal = "Vert.x 4.5.21 is too old: rafty-vertx needs Vert.x 5.1 or later. …";
    in("plain", step("build compile; build -Dvertx.version=4.5.21; run stack.TooOld",
        String.join("\n", "Vert.x runs", refusal, refusal, refusal)),
      step("rm -r target; mvn compile -Dvertx.version=4.5.21; grep -om1 'cannot access.*VerticleBase' maven.log",
        "cannot access…VerticleBase"),
      step("build compile; build -Dvertx.version=5.0.10; run stack.Styles rxjava 2>&1 | grep -om1 'Vert.x.*too old'",
        "Vert.x 5.0.10 is too old"));
  }

  @Test
  void rxJavaMutinyAndSlf4j() throws IOException {
    in("plain", step("build compile; run stack.Styles rxjava", "rxjava"),
      step("run stack.Styles mutiny 2> node.log", "mutiny"),
      step("grep -om1 'INFO io.rafty.vertx - node=a' node.log", "INFO io.rafty.vertx - node=a"));
  }

  @Test
  void virtualThreads() throws IOException {
    List<Path> jdks = new ArrayList<>();
    for (String jdk : System.getProperty("rafty.jdks", System.getProperty("java.home")).split(",")) {
      if (Files.readString(Path.of(jdk, "release")).matches("(?s).*JAVA_VERSION=\"(2[1-9]|[3-9]\\d).*")) {
        jdks.add(Path.of(jdk, "bin", "java"));
      }
    }
    assumeTrue(!jdks.isEmpty(), "virtual threads need Java 21 or newer: name one in -Drafty.jdks=FOLDER");
    in("plain", step("build compile; JAVA='" + jdks.get(0) + "' run stack.Styles virtual",
      "virtual on a VirtualThread"));
  }

  @Test
  void springBoot3NeedsANewerNetty() throws IOException {
    in("spring", step("build compile", ""), twoServers(SPRING), step("""
      sed -i.old /netty.version/d pom.xml; build
      run -Dserver.port=0 -Dport=0 -Dpeers=, stack.Echo 2>&1 | grep -om1 'NoClassDefFoundError: .*'""",
      "NoClassDefFoundError: io/netty/…"));
  }

  @ParameterizedTest
  @CsvSource({"4.0.11, -e /netty.version/d", "4.0.0, ''"})
  void springBoot4NeedsANewerNettyOnlyInEarlyReleases(String version, String withoutNetty) throws IOException {
    in("spring", step("""
      sed -i.old %s -e 's/>3.5.7</>%s</' pom.xml; build compile
      grep -o 'spring-boot-[0-9.]*jar' cp""".formatted(withoutNetty, version), "spring-boot-" + version + ".jar"),
      twoServers(SPRING));
  }

  @Test
  void quarkus3WithARelocatedJar() throws IOException {
    in("quarkus", step("mvn package -Dquarkus.analytics.disabled=true; echo $?", "0"),
      twoServers("java -Dquarkus.http.host=localhost -Dquarkus.http.port=$http $raft"
        + " -jar app/target/quarkus-app/quarkus-run.jar"));
  }

  @Test
  void kotlinCoroutines() throws IOException {
    in("kotlin", step("build compile -Dkotlin.compiler.daemon=false; run stack.EchoKt", "kotlin"));
  }

  @Test
  void gradle() throws IOException {
    assumeTrue(Stream.of(System.getenv("PATH").split(File.pathSeparator))
      .anyMatch(bin -> Files.isExecutable(Path.of(bin, "gradle"))), "put gradle on the PATH");
    in("gradle", step("gradle -q --no-daemon -g \"$KEPT/gradle\" -Dmaven.repo.local=\"$KEPT/m2\" run", "gradle"));
  }

  @Test
  void thePageNamesTheVersionsThatRun() throws IOException {
    String page = Files.readString(ROOT.resolve("src-docs/stack.adoc"));
    String sources = Files.readString(Path.of("src/trials/java/io/rafty/vertx/examples/StackTrial.java"));
    try (Stream<Path> files = Files.walk(Path.of("stacks"))) {
      for (Path pom : files.filter(file -> file.endsWith("pom.xml")).toList()) {
        sources += Files.readString(pom);
      }
    }
    for (String word : page.split("[^\\d.]+")) {
      assertTrue(!word.matches("\\d+\\.\\d+\\.\\d+") || sources.contains(word), word);
    }
  }

  /**
   * Starts two servers, and calls each. A majority needs both, so a response from each proves that they communicate.
   */
  private static Step twoServers(String command) throws IOException {
    return step("""
      start() { http=$1 raft="-Dport=$2 -Dpeers=localhost:%2$d,localhost:%4$d"; %5$s > $1.log 2>&1 & }
      ask() { curl -sf --retry 60 --retry-delay 1 --retry-all-errors -X POST localhost:$1/echo/$2; echo; }
      start %1$d %2$d; start %3$d %4$d
      ask %1$d one; ask %3$d two""".formatted(Stream.concat(FreePorts.take(4).stream(), Stream.of(command)).toArray()),
      "one\ntwo");
  }

  private static Step step(String commands, String printed) {
    return new Step("", false, commands, printed.lines().map(line -> line + "\n").collect(Collectors.joining()));
  }

  private void in(String project, Step... steps) throws IOException {
    Step copy = step("cp -R \"$PROJECT/rafty-vertx-examples/stacks/" + project + "/.\" .", "");
    type(folder, Stream.concat(Stream.of(copy), Stream.of(steps)).toList());
  }

  private static void type(Path folder, List<Step> steps) throws IOException {
    Typist.in(folder, Map.of("PROJECT", ROOT.toString(), "KEPT", KEPT.toString(),
      "MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"))
      .run(Stream.concat(Stream.of(step(TOOLS, "")), steps.stream()).toList(), AT_MOST);
  }
}
