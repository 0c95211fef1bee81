package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.benchmarks.load.Workload;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Step;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A service that stores texts of any size. It overwrites a few keys, so that its state stays small. */
public final class DocumentService {

  /** The name of the subject. */
  public static final String SUBJECT = "Service.create with documents";

  private static final int MAX_KEYS = 1_000;
  private static final int MAX_STATE_BYTES = 8_000_000;

  record Documents(Map<Integer, Document> byKey) {
  }

  /** The commands alternate between two revisions of each document, so that every write changes the state. */
  record Document(long revision, String text) {
  }

  record Put(int key, Document document) implements Command<Void> {
  }

  private DocumentService() {
  }

  private static @Nullable Void put(Documents documents, Put put, Step<Void> step) {
    documents.byKey().put(put.key(), put.document());
    return null;
  }

  /**
   * Starts a cluster, and returns for each load the request that stores a text with the size of its payload. The
   * commands are encoded in advance, as if they came from other machines, so that one thread can offer a high rate.
   */
  public static Workload start(Setup setup) throws InterruptedException {
    Service<Documents, Void> service =
      Service.create("documents", Documents.class).command(Put.class, DocumentService::put);
    VerticleCluster cluster = VerticleCluster.start(setup, service::newMachine);
    return work -> {
      String text = "x".repeat(work.payload());
      int keys = Math.max(1, Math.min(MAX_KEYS, MAX_STATE_BYTES / work.payload()));
      List<Buffer> commands = IntStream.range(0, 2 * keys)
        .mapToObj(revision -> service.commands().encode(new Put(revision % keys, new Document(revision, text))))
        .toList();
      int[] next = {0};
      return cluster.request(work, server -> () -> {
        next[0] = (next[0] + 1) % commands.size();
        return server.node().request(commands.get(next[0]));
      });
    };
  }
}
