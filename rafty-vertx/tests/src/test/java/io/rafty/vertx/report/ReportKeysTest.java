package io.rafty.vertx.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.SourceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Only the package {@code report} names the keys of a report. Other formats use some of the same words, so there are
 * two rules. A class that can obtain a report may contain no key at any depth, except the words that are listed for
 * that class. Any other class may contain no top-level key, except the words that other formats are known to use.
 */
@Tag("full")
class ReportKeysTest {

  private static final Pattern LITERAL = Pattern.compile("\"([a-z]\\w*)\"");
  private static final Pattern OBTAINS_REPORT = Pattern.compile("\\b(MemberReport|MemberState|Inspection|UpgradeSurvey"
    + "|Report)\\b|[.:]inspect\\b|\\.(report|inspection)\\(\\)|\"report\"|Overview\\.report|\"/status/cluster\"");
  /** Keys of a report that are also the names of options, folders, tags, or fields of other messages. */
  private static final Set<String> COMMON_WORDS = Set.of("backlog", "disk", "events", "groups", "leaderCommit",
    "maxVoters", "quota", "schemas", "version", "witness");
  private static final Map<String, Set<String>> OTHER_FORMATS = Map.ofEntries(
    // keys of the response in a comparison of replicas
    Map.entry("ReplicaDivergenceDetector", Set.of("fingerprint")),
    // a key of the request for a recorded schema
    Map.entry("SchemaRecovery", Set.of("lastApplied")),
    // a key of the cluster manager's description of a data folder
    Map.entry("FolderReport", Set.of("followers")),
    // keys of the requests of operators
    Map.entry("RaftRouter", Set.of("address", "id", "index")),
    // this word is also the unit of a meter
    Map.entry("PolledMeters", Set.of("bytes")),
    // keys of the status of a cluster, which surrounds the reports
    Map.entry("ServerHealthFinding", Set.of("detail", "kind", "subject")),
    Map.entry("ServerStatus", Set.of("address", "detail", "id", "role")),
    Map.entry("ClusterPoller", Set.of("ago")),
    Map.entry("RepairCommand", Set.of("id")),
    Map.entry("LegacyStatusAdapter", Set.of("id")),
    Map.entry("Overview", Set.of("address", "detail", "groups", "id", "kind", "leader", "note", "role")));

  private final Set<String> allKeys = new TreeSet<>();
  private final List<Path> otherClasses = new ArrayList<>();

  @BeforeEach
  void readTheLibrary() throws IOException {
    for (String module : SourceFile.MODULES) {
      try (Stream<Path> files = Files.walk(SourceFile.root().resolve("rafty-vertx/" + module + "/src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (file.getParent().endsWith("io/rafty/vertx/report")) {
            allKeys.addAll(literals(Files.readString(file)));
          } else {
            otherClasses.add(file);
          }
        }
      }
    }
  }

  @Test
  void noOtherClassNamesAKey() throws IOException {
    Map<String, Set<String>> found = new TreeMap<>();
    Set<String> topLevel = MemberReportTest.keys();
    assertTrue(allKeys.containsAll(topLevel));
    for (Path file : otherClasses) {
      Set<String> keys = keysIn(file.getFileName().toString().replace(".java", ""), Files.readString(file), topLevel);
      if (!keys.isEmpty()) {
        found.put(file.toString(), keys);
      }
    }
    assertEquals(Map.of(), found, "use MemberReport, or list the word here if it belongs to another format");
  }

  @Test
  void aKeyIsToldFromTheSameWordInAnotherFormat() throws IOException {
    Set<String> topLevel = MemberReportTest.keys();
    assertEquals(Set.of("term", "witness"), keysIn("A", "node.inspect(id) \"witness\" \"term\"", topLevel));
    assertEquals(Set.of("diskStalled"), keysIn("A", "\"diskStalled\" \"witness\" \"term\"", topLevel));
    assertEquals(Set.of("state"), keysIn("Overview", "\"report\" \"state\" \"id\"", topLevel));
  }

  private Set<String> keysIn(String name, String source, Set<String> topLevel) {
    boolean obtainsReport = OBTAINS_REPORT.matcher(source).find();
    Set<String> keys = literals(source);
    keys.retainAll(obtainsReport ? allKeys : topLevel);
    keys.removeAll(OTHER_FORMATS.getOrDefault(name, Set.of()));
    if (!obtainsReport) {
      keys.removeAll(COMMON_WORDS);
    }
    return keys;
  }

  private static Set<String> literals(String source) {
    return new TreeSet<>(LITERAL.matcher(source).results().map(found -> found.group(1)).toList());
  }
}
