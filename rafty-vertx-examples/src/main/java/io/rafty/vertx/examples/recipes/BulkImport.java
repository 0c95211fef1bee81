package io.rafty.vertx.examples.recipes;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Imports a file of any size into a service, and resumes after any failure without losing or repeating a line.
 *
 * <p>Each batch stores its records and the number of imported lines in one transaction, so it is safe to repeat. If the
 * import fails, call it again with the same name, on any server. You may correct the first line that is not stored, and
 * later lines, but must not add or remove earlier lines. Give each file its own name. Import a hundredth first, to
 * check that the data fits into the quota.
 *
 * <p>A batch and its writes must each fit into {@code maxCommandBytes}, and its handler delays other requests. With
 * large records or many indexes, lower the size of a batch, for example to 200.
 *
 * <p>To import from another process, use the {@code ServiceClient} of a {@code RaftClient}, which has the same methods.
 * If the lines have the stored names of the fields, as those of a dump have, you can join them into the JSON of a
 * command, and decode that with {@code USERS.commands()}.
 */
final class BulkImport {

  // tag::import[]
  record User(String email, String name) { }

  record Db(Map<Long, User> users, Map<String, Long> importedLines) { }

  record Import(String name, long firstLine, List<User> users) implements Command<Long> { }

  record ImportedLines(String name) implements Query<Long> { }

  static final int BATCH_SIZE = 1000;
  static final int MAX_RETRIES = 30;

  static final Service<Db, Void> USERS = Service.create("users", Db.class)
    .query(ImportedLines.class, (db, lines, now) -> db.importedLines().getOrDefault(lines.name(), 0L))
    .command(Import.class, (db, batch, step) -> {
      long done = db.importedLines().getOrDefault(batch.name(), 0L);
      if (done == batch.firstLine() + batch.users().size()) {
        return done; // an earlier attempt has stored this batch
      } else if (done != batch.firstLine()) {
        throw new CommandFailedException(409, "IMPORT_MOVED", "this import is at another line: run it again");
      }
      batch.users().forEach(user -> db.users().put(step.newId(), user));
      return db.importedLines().merge(batch.name(), (long) batch.users().size(), Long::sum);
    });

  /** Imports a file with one JSON object on each line. It blocks, so call it on your own thread, such as main. */
  static void importFile(Vertx vertx, ServiceNode<Void> users, String name, Path file) throws IOException {
    long done = users.read(new ImportedLines(name)).await();
    try (Stream<String> lines = Files.lines(file)) {
      for (Iterator<String> rest = lines.skip(done).iterator(); rest.hasNext(); ) {
        List<User> batch = new ArrayList<>();
        while (batch.size() < BATCH_SIZE && rest.hasNext()) {
          JsonObject line = new JsonObject(rest.next());
          batch.add(new User(line.getString("email"), line.getString("name")));
        }
        done = send(vertx, users, new Import(name, done, batch));
      }
    }
  }

  static long send(Vertx vertx, ServiceNode<Void> users, Import batch) {
    for (int retries = 0; ; retries++) {
      try {
        return users.request(batch).await();
      } catch (RejectedException | UnknownOutcomeException e) {
        if (retries == MAX_RETRIES || (e instanceof RejectedException rejected
          && rejected.reason() == RejectedException.Reason.TOO_LARGE)) {
          throw e;
        }
        vertx.timer(100L * (retries + 1)).await();
      }
    }
  }
  // end::import[]

  private BulkImport() {
  }
}
