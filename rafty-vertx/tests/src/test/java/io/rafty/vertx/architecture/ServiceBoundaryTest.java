package io.rafty.vertx.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.SourceFile;
import io.rafty.vertx.transaction.LeaderExecutedStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the Raft code knows nothing about services. The test reads the source code, because a name or a key can
 * reveal such knowledge even without a dependency.
 */
@Tag("full")
class ServiceBoundaryTest {

  private static final Path CORE = SourceFile.root().resolve("rafty-vertx/core/src/main/java/io/rafty/vertx");
  private static final Pattern JDK_CONSUMER = Pattern.compile("\\b(Bi|Int|Long)?Consumer\\b");
  /** The word "index" alone means the position of a log entry. */
  private static final Pattern SERVICE_WORD = Pattern.compile("(?i:schema|consumer|secondary)"
    + "|\\bINDEX_(BUILDING|FAILED)|OverloadCause\\.INDEX"
    + "|Index(Status|Maintainer|Definition)|(?i:(maintain|build|stored)\\w* ?(the )?indexes)");

  @Test
  void nothingInTheCoreOutsideServiceDependsOnIt() throws IOException {
    assertEquals(List.of(), linesOf("").stream().filter(line -> !line.startsWith("service/"))
      .filter(line -> line.contains("io.rafty.vertx.service.") && !line.matches("\\S+: +/?\\*.*")).toList());
  }

  @Test
  void theNodeNamesNoSchemaIndexOrConsumerExceptInAStoredFormat() throws IOException {
    assertEquals(List.of("session/CommandVersionCheck.java:   private static final String RECORDS = \"schemas\";"),
      linesOf("node", "session", "transaction", "protocol").stream().filter(ServiceBoundaryTest::namesService)
        .toList());
  }

  @ParameterizedTest
  @CsvSource({"machines.schemaIds(),true", "eventConsumers,true", "the consumer is behind,true",
    "machine.maintainIndexes(),true", "HealthConditionKind.INDEX_BUILDING,true", "Consumer<Buffer> decode,false",
    "LongConsumer done,false", "Kind.READ_INDEX,false", "core.lastIndex(),false"})
  void theWordsOfServicesAreRecognized(String line, boolean expected) {
    assertEquals(expected, namesService(line));
  }

  @Test
  void aStateMachineOnTheLeaderNeedsAtMostTenMethods() {
    assertTrue(LeaderExecutedStateMachine.class.getDeclaredMethods().length <= 10);
    assertEquals(1, LeaderExecutedStateMachine.class.getInterfaces().length);
  }

  private static boolean namesService(String line) {
    return SERVICE_WORD.matcher(JDK_CONSUMER.matcher(line).replaceAll("")).find();
  }

  /**
   * Returns the lines of all classes in these packages and their subpackages. Each line is prefixed with the path of
   * its file.
   */
  private static List<String> linesOf(String... packages) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String name : packages) {
      try (Stream<Path> files = Files.walk(CORE.resolve(name))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String path = CORE.relativize(file).toString().replace('\\', '/');
          Files.readAllLines(file).forEach(line -> lines.add(path + ": " + line));
        }
      }
    }
    return lines;
  }
}
