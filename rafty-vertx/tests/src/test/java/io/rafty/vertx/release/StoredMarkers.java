package io.rafty.vertx.release;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.cluster.internal.MarkerFile;
import io.rafty.vertx.cluster.internal.group.SavedMarkers;
import io.rafty.vertx.log.FolderDisk;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads and checks the markers files of three cluster managers.
 *
 * @param folder has the data folders of the nodes
 */
record StoredMarkers(Path folder) {

  private static final List<String> NODES = List.of("1", "2", "3");

  /** Waits until each node has saved a marker, and returns the files in the format of a fixture. */
  JsonObject awaitContents() {
    JsonObject contents = new JsonObject();
    for (String node : NODES) {
      until("a saved marker of node " + node, () -> !markersIn(read(node)).isEmpty());
      contents.put(node, read(node));
    }
    return contents;
  }

  void assertFilesHave(JsonObject contents) {
    NODES.forEach(node -> assertEquals(contents.getJsonObject(node), read(node), "the markers file of node " + node));
  }

  /** The leader after a restart adds a marker. Each node must then save that marker after the recorded markers. */
  void assertHistoryContinues(JsonObject contents) {
    for (String node : NODES) {
      List<Object> recorded = markersIn(contents.getJsonObject(node));
      until("a new marker of node " + node, () -> !markersIn(read(node)).equals(recorded));
      assertEquals(recorded, markersIn(read(node)).stream().limit(recorded.size()).toList(), "node " + node);
    }
  }

  private static List<Object> markersIn(JsonObject file) {
    return file.isEmpty() ? List.of() : file.getJsonObject("history").getJsonArray("markers").stream().toList();
  }

  /** Returns the content of a node's file, which is empty if the node has no file. */
  private JsonObject read(String node) {
    try {
      Optional<SavedMarkers> saved = new MarkerFile(FolderDisk.of(folder.resolve(node))).read();
      return saved.map(markers -> new JsonObject(markers.toJson().encode())).orElseGet(JsonObject::new);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
