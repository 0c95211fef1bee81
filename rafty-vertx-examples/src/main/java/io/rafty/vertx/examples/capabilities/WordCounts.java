package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.parsetools.RecordParser;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

// tag::machine[]
/** A command is a word to count, a query is a word to look up, and both return its count. */
final class WordCounts implements StateMachine {

  private final Vertx vertx;
  private NavigableMap<String, Long> counts = new TreeMap<>();

  WordCounts(Vertx vertx) {
    this.vertx = vertx;
  }

  @Override
  public String application() {
    return "word counts"; // keeps the servers of other applications out of this cluster
  }

  @Override
  public Future<Buffer> apply(long index, Buffer word) {
    if (word.length() > 100) {
      throw new CommandFailedException("a word may have at most 100 bytes");
    }
    counts.merge(word.toString(), 1L, Long::sum);
    return query(word);
  }

  @Override
  public Future<Buffer> query(Buffer word) {
    return Future.succeededFuture(Buffer.buffer(counts.getOrDefault(word.toString(), 0L).toString()));
  }
  // end::machine[]

  // tag::snapshot[]
  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    // commands wait for this Future, so a worker can copy the map
    return vertx.executeBlocking(() -> new TreeMap<>(counts).entrySet().iterator())
      .map(rest -> Optional.of(() -> Future.succeededFuture(nextChunk(rest))));
  }

  private static Optional<Buffer> nextChunk(Iterator<Map.Entry<String, Long>> rest) {
    Buffer chunk = Buffer.buffer();
    while (rest.hasNext() && chunk.length() < 65_536) {
      Map.Entry<String, Long> entry = rest.next();
      chunk.appendString(JsonArray.of(entry.getKey(), entry.getValue()).encode() + "\n");
    }
    return chunk.length() == 0 ? Optional.empty() : Optional.of(chunk);
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    NavigableMap<String, Long> restored = new TreeMap<>();
    // a chunk may end in the middle of a line
    RecordParser lines = RecordParser.newDelimited("\n", line -> {
      JsonArray entry = line.toJsonArray();
      restored.put(entry.getString(0), entry.getLong(1));
    });
    return chunks.forEach(lines::handle).map(end -> {
      counts = restored;
      return null;
    });
  }
  // end::snapshot[]

  static Future<Buffer> countAndRead(Vertx vertx, RaftOptions options) {
    // tag::use[]
    RaftVerticle raft = RaftVerticle.create(options, new WordCounts(vertx));
    return vertx.deployVerticle(raft).compose(deployed -> {
      RaftNode node = raft.node();
      return node.request(Buffer.buffer("raft")).compose(count -> node.read(Buffer.buffer("raft")));
    });
    // end::use[]
  }
  // tag::machine[]
}
// end::machine[]
