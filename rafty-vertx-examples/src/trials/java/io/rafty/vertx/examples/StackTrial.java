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
  private static final String QUARKUS = "java -Dquarkus.http.host=localhost -Dquarkus.http.port=$http $raft"
    + " -jar app/target/quarkus-app/quarkus-run.jar";
  /** An option of {@code sed} that enables the Spring project's property for Netty. */
  private static final String WITH_NETTY = "-e 's/<!-- \\(<netty.*>\\) -->/\\1/'";

  /** {@code build} leaves the class path in {@code cp}, and {@code run} starts a class of the project with it. */
  private static final String TOOLS = """
    mvn() { "$PROJECT/mvnw" -q -B -Dmaven.repo.local="$KEPT/m2" -Dmaven.repo.local.tail="$HOME/.m2/repository" \\
      "$@" >> maven.log 2>&1; }
    build() { mvn "$@" dependency:3.11.0:build-classpath -Dmdep.outputFile=cp; }
    run() { java -XX:TieredStopAtLevel=1 -cp "target/classes:$(cat cp)" "$@"; }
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
  @ValueSource(strings = {"5.1.0", "5.2.4", "5.2.5"})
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
    in("plain", step("build compile; run stack.Styles virtual", "virtual on a VirtualThread"));
  }

  @Test
  void springBoot3NeedsANewerNettyAndAnotherImport() throws IOException {
    in("spring", springServers(1), step("""
      sed -i.old %s -e 's/>4.2.1</>3.5.7</' pom.xml
      sed -i.old 's/boot.health.contributor/boot.actuate.health/' src/main/java/bookings/RaftConfiguration.java
      mvn package; echo $?""".formatted(WITH_NETTY), "0"), step("""
      sed -i.old /netty.version/d pom.xml; mvn clean package -DskipTests
      start 0; wait ${pid[0]}; grep -om1 'NoClassDefFoundError: .*' s0.log""", "NoClassDefFoundError: io/netty/…"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"4.2.1", "4.0.0"})
  void springBoot4NeedsANewerNettyOnlyInEarlyReleases(String version) throws IOException {
    in("spring", step("""
      sed -i.old %s -e 's/>4.2.1</>%s</' pom.xml; build package; echo $?
      grep -o 'spring-boot-[0-9.]*jar' cp; grep -o 'netty-common-[0-9.]*Final' cp"""
      .formatted(version.equals("4.0.0") ? WITH_NETTY : "", version),
      "0\nspring-boot-" + version + ".jar\nnetty-common-4.2.22.Final"));
  }

  @Test
  void springEndsIfItsNodeCannotStartOrFails() throws IOException {
    in("spring", springServers(1), step("mvn package -DskipTests; start 0; ready 0; first=${pid[0]}", ""),
      step("start 0 --rafty.data-folder=other; wait ${pid[0]}; echo $?; grep -om1 BindException s0.log",
        "1\nBindException"),
      step("start 0 --rafty.security.secret-file=a; wait ${pid[0]}; echo $?; grep -om1 'unknown property[^:]*' s0.log",
        "1\nunknown property 'rafty.security.secret-file'"),
      // with this limit, every write to a file fails
      step("prlimit --pid $first --fsize=0; book 0 room; wait $first; echo $?", "3"));
  }

  @Test
  void threeSpringServersLoseNoAcknowledgedWriteInARollingRestart() throws IOException {
    in("spring", springServers(3), step("""
      mvn package -DskipTests
      write() { n=0; until [ -e stop ]; do n=$((n + 1)); book $1 $1-$n >> acknowledged-$1 || ready $1; done; }
      count() { wc -l < acknowledged-$1; }
      written() { goal=$(($(count $1) + 10)); until [ $(count $1) -ge $goal ]; do ready $1; done; }
      for i in 0 1 2; do start $i; touch acknowledged-$i; done
      for i in 0 1 2; do ready $i; write $i & writers="$writers $!"; done
      for i in 0 1 2; do
        written $i; kill -TERM ${pid[$i]}; wait ${pid[$i]}; echo $? $(grep -c event=Stopped s$i.log)
        written $(((i + 1) % 3)); start $i; written $i
      done
      touch stop; wait $writers""", "143 1\n143 1\n143 1"), step("""
      for i in 0 1 2; do
        for id in $(grep -o '"id":[0-9]*' acknowledged-$i | cut -d: -f2); do
          call $(((i + 1) % 3)) bookings/$id
        done | diff - acknowledged-$i
      done
      echo $(cat acknowledged-* | wc -l) writes; grep -h event=Advice s?.log""", "… writes"));
  }

  @Test
  void quarkus4() throws IOException {
    in("quarkus", step("mvn package -pl app -Dquarkus.analytics.disabled=true; echo $?", "0"), twoServers(QUARKUS));
  }

  @Test
  void quarkus3WithARelocatedJar() throws IOException {
    in("quarkus", step("""
      perl -0pi -e 's/>io.rafty</>stack</; s/>rafty-vertx<(.*?<version>)[^<]*/>rafty-relocated<${1}1/s' app/pom.xml
      sed -i.old 's/import io.vertx/import relocated.io.vertx/' app/src/stack/Echo.java
      mvn package -Dquarkus.version=3.40.2.1 -Dquarkus.analytics.disabled=true; echo $?""", "0"), twoServers(QUARKUS));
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
    String page = Files.readString(ROOT.resolve("src-docs/web-services.adoc"));
    String sources = Files.readString(Path.of("src/trials/java/io/rafty/vertx/examples/StackTrial.java"));
    try (Stream<Path> files = Files.walk(Path.of("stacks"))) {
      for (Path pom : files.filter(file -> file.endsWith("pom.xml")).toList()) {
        sources += Files.readString(pom);
      }
    }
    for (String word : page.split("[^\\d.]+")) {
      assertTrue(!word.matches("\\d+(\\.\\d+){2,}") || sources.contains(word), word);
    }
  }

  /** Defines the functions that start and call the servers of the Spring project, which are numbered from 0. */
  private static Step springServers(int count) throws IOException {
    List<String> ports = FreePorts.take(2 * count).stream().map(String::valueOf).toList();
    List<String> ofRaft = ports.subList(count, 2 * count);
    return step("http=(%s) raft=(%s) peers=localhost:%s\n".formatted(String.join(" ", ports.subList(0, count)),
      String.join(" ", ofRaft), String.join(",localhost:", ofRaft)) + """
      start() { java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar target/bookings.jar --server.address=localhost \\
        --server.port=${http[$1]} --rafty.node-id=s$1 --rafty.port=${raft[$1]} --rafty.peers=$peers \\
        --spring.security.user.password=secret "${@:2}" >> s$1.log 2>&1 & pid[$1]=$!; }
      ready() { curl -sf --retry 120 --retry-delay 1 --retry-all-errors -o /dev/null \\
        localhost:${http[$1]}/actuator/health/readiness; }
      call() { body=$(curl -sf -u user:secret "${@:3}" localhost:${http[$1]}/$2) && echo "$body"; }
      book() { call $1 bookings -H 'Content-Type: application/json' -d '{"room":"'$2'","nights":1}'; }""", "");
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
