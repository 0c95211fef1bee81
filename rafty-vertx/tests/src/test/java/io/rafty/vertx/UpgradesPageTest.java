package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.service.internal.json.SnapshotLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of formats in the manual agrees with the sources. */
class UpgradesPageTest {

  private static final Pattern NEWEST =
    Pattern.compile("\\b(?:byte|int) (?:FORMAT|VERSION|NEWEST|NEWEST_FORMAT) = (\\d+);");
  private static final int COLUMNS = 4;
  private static final String SOURCES = "src/main/java/io/rafty/vertx/";

  /** The files that define the newest number of a format, by the first cell of its row. */
  private static final Map<String, List<String>> ROWS = Map.ofEntries(
    Map.entry("messages between servers", List.of("transport/wire/WireVersion")),
    Map.entry("`hard-state` and its copy", List.of("storage/segments/StateRecord")),
    Map.entry("`*.log`", List.of("storage/segments/SegmentHeader")),
    Map.entry("`rafty-applied`, the last applied entry", List.of("storage/segments/AppliedIndexFile")),
    Map.entry("`rafty-markers`, the saved markers of the cluster manager", List.of("cluster/MarkerFile")),
    Map.entry("the journal of groups", List.of("storage/journal/JournalRecord")),
    Map.entry("`*.snapshot`, backups", List.of("storage/snapshots/SnapshotFile")),
    Map.entry("sessions in a snapshot", List.of("session/TableSnapshot")),
    Map.entry("the snapshot of a `Service`", List.of("service/json/SnapshotLayout")),
    Map.entry("the mark of a failed timer in an entry", List.of("service/ServiceMetadataChange")),
    Map.entry("an entry of `Service.create`", List.of("session/TransactionEntry")),
    Map.entry("the record of a periodic job", List.of("shared/jobs/JobRecordFormat")),
    Map.entry("a folder in a snapshot", List.of("storage/folders/FolderSnapshotFormat")),
    Map.entry("snapshots of the key-value machine and of shared data",
      List.of("kv/KvSnapshot", "shared/state/SharedSnapshot")),
    Map.entry("commands and results of the key-value machine and of shared data",
      List.of("kv/KvCommand", "kv/KvResult", "shared/format/Command", "shared/format/SharedReply")));

  private static String upTo(String newest) {
    return IntStream.rangeClosed(1, Integer.parseInt(newest)).mapToObj(Integer::toString)
      .collect(Collectors.joining(", "));
  }

  @Test
  void everyFormatHasARowWithItsNumbers() throws IOException {
    Map<String, String> inSources = new TreeMap<>();
    for (SourceFile file : SourceFile.ofProject()) {
      Matcher newest = NEWEST.matcher(file.text());
      if (file.isLibrary() && newest.find()) {
        String name = file.path().substring(file.path().indexOf(SOURCES) + SOURCES.length()).replace(".java", "")
          .replace("internal/", "");
        inSources.put(name, upTo(newest.group(1)));
      }
    }
    inSources.put("service/json/SnapshotLayout", upTo(String.valueOf(SnapshotLayout.values().length)));
    String page = Files.readString(SourceFile.root().resolve("src-docs/internals.adoc")).replace("\r", "");
    Map<String, String> onPage = new TreeMap<>();
    String table = page.substring(page.indexOf("== Format versions")).split("\\|===\n")[1];
    List<String> all = Stream.of(table.split("\\|")).skip(1).map(String::strip).toList();
    for (int row = 0; row < all.size(); row += COLUMNS) {
      List<String> cells = all.subList(row, row + COLUMNS);
      for (String file : ROWS.getOrDefault(cells.get(0), List.of())) {
        onPage.put(file, cells.get(1));
      }
    }
    assertEquals(inSources, onPage, "numbers of formats in the sources, and in the table of src-docs/internals.adoc");
  }
}
