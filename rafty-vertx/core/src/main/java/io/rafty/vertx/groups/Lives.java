package io.rafty.vertx.groups;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.groups.Fact.Kind;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.log.Journal;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.LogLines;
import io.vertx.core.Future;
import io.vertx.core.WorkerExecutor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps the {@link Register} of a server on its disk, and its groups in line with it: what is deleted is stopped, and
 * its folder goes. Runs on the context of the server.
 */
final class Lives {

  private final Env env;
  private final RaftOptions options;
  private final WorkerExecutor disks;
  private final Journal journal;
  private final Map<String, Seat> seats;
  private final Consumer<String> deleted;
  private final Register register = new Register();
  private final RegisterFile file;
  private final GroupFolders folders;

  /** The last step for each name that has one open. A deployment and a deletion must not share the folder. */
  private final Map<String, Future<?>> steps = new HashMap<>();

  /** The last work on the file. A failure is final: after a gap, a server that counts as heard would not be. */
  private Future<?> stored = Future.succeededFuture();
  private int storedFacts;

  /** {@code seats} is a view of the deployed groups, and {@code deleted} gets the name of each group that has gone. */
  Lives(Env env, RaftOptions options, WorkerExecutor disks, Journal journal, Map<String, Seat> seats,
        Consumer<String> deleted) {
    this.env = env;
    this.options = options;
    this.disks = disks;
    this.journal = journal;
    this.seats = seats;
    this.deleted = deleted;
    this.folders = new GroupFolders(Path.of(options.getDataFolder()));
    this.file = new RegisterFile(FolderDisk.of(folders.data().resolve(RegisterFile.FOLDER)));
  }

  Register register() {
    return register;
  }

  /** Reads the register, and adds the folders that it lacks: those of an earlier release, or of a restore. */
  Future<?> open() {
    stored = blocking(file::open).compose(facts -> {
      facts.forEach(register::add);
      storedFacts = register.size();
      return blocking(folders::names);
    }).compose(names -> {
      List<String> unknown = names.stream().filter(name -> register.living(name).isEmpty()).toList();
      return blocking(() -> {
        List<Fact> found = new ArrayList<>();
        for (String name : unknown) {
          folders.clusterId(name).filter(id -> !id.isEmpty())
            .ifPresent(id -> found.add(new Fact(Kind.EXISTS, name, id)));
        }
        return found;
      }).onSuccess(found -> found.forEach(register::add)).map(names);
    }).onSuccess(names -> env.execute(() -> names.forEach(name -> sweep(name, false)))).onFailure(this::fileFailed);
    return stored;
  }

  private void fileFailed(Throwable cause) {
    LogLines.advise(env, options.getNodeId(), "the register of groups cannot be used: " + cause.getMessage()
      + ". Until this server is restarted with a working data folder, it deletes no group, and a new group needs all"
      + " servers");
  }

  /** False if the register may lack facts that it has had. */
  boolean works() {
    return !stored.failed();
  }

  private <T> Future<T> blocking(Callable<T> work) {
    return Future.succeededFuture().compose(now -> disks.executeBlocking(work, false));
  }

  /** Completes when all facts are durable. */
  Future<?> store() {
    if (works() && storedFacts < register.size()) {
      stored = stored.compose(before -> {
        List<Fact> facts = register.from(storedFacts, Integer.MAX_VALUE);
        storedFacts = register.size();
        return facts.isEmpty() ? Future.succeededFuture() : blocking(() -> {
          file.append(facts);
          return facts;
        }).onFailure(this::fileFailed).mapEmpty();
      });
    }
    return stored;
  }

  /** Notes the cluster of a deployed group. */
  void see(Seat seat) {
    String id = seat.clusterId();
    if (!id.isEmpty()) {
      register.add(new Fact(Kind.EXISTS, seat.name(), id));
      if (register.isDeleted(seat.name(), id) && !steps.containsKey(seat.name())) {
        sweep(seat.name(), false);
      }
    }
  }

  /**
   * Adds facts, and carries out the deletions among them.
   *
   * @param ordered true if they come straight from the caller of a deletion. Otherwise this server was away, and may
   *                have commands that the caller did not know of, so it only sets the folder aside
   */
  Future<?> learn(List<Fact> facts, boolean ordered) {
    List<Fact> news = facts.stream().filter(register::add).toList();
    return Future.all((ordered ? facts : news).stream().filter(fact -> fact.kind() == Kind.DELETED).map(Fact::name)
      .distinct().map(name -> sweep(name, ordered)).toList()).compose(swept -> store());
  }

  /** The cluster of this server's copy of a group; an empty text if that has none, and empty if there is no copy. */
  Future<Optional<String>> copyOf(String name) {
    return Optional.ofNullable(seats.get(name)).map(Seat::clusterId).filter(id -> !id.isEmpty())
      .map(id -> Future.succeededFuture(Optional.of(id))).orElseGet(() -> blocking(() -> folders.clusterId(name)));
  }

  /** Removes this server's copy of a group if that is deleted. */
  Future<?> sweep(String name, boolean erase) {
    return register.deletions(name).isEmpty() ? Future.succeededFuture() : inTurn(name, () -> store()
      .compose(durable -> copyOf(name)).compose(copy -> copy.filter(id -> register.isDeleted(name, id)).isPresent()
        ? remove(name, erase) : Future.succeededFuture()));
  }

  /** Runs a step after all earlier ones for that name. */
  Future<?> inTurn(String name, Supplier<Future<?>> step) {
    Future<?> next = steps.getOrDefault(name, Future.succeededFuture()).transform(before -> step.get().mapEmpty());
    steps.put(name, next);
    return next.andThen(over -> steps.remove(name, next));
  }

  /** Stops a group, and moves its folder away. Only within {@link #inTurn}. */
  Future<Void> remove(String name, boolean erase) {
    Future<?> ended = Optional.ofNullable(seats.get(name)).<Future<?>>map(Seat::end).orElse(Future.succeededFuture());
    // a journal that is opened later would park the entries of a folder that has gone
    return ended.compose(stopped -> Future.<Void>future(open -> journal.open()
      .onComplete(end -> env.execute(open::complete)))).compose(open -> blocking(() -> {
        Path aside = folders.setAside(name);
        if (erase) {
          folders.erase(aside);
        }
        return aside;
      })).transform(end -> {
        if (end.failed()) {
          String why = "group '" + name + "' is deleted, but its folder cannot be removed: " + end.cause();
          LogLines.advise(env, options.getNodeId(), why + ". Check the disk, and restart this server");
          return Future.failedFuture(new LogUnavailableException(why, end.cause()));
        } else if (!erase) {
          LogLines.advise(env, options.getNodeId(), "group '" + name + "' was deleted while this server was away. Its"
            + " folder is now " + end.result() + ", which this server does not use any more");
        }
        env.execute(() -> deleted.accept(name));
        return Future.succeededFuture();
      });
  }

  /** Never fails. */
  Future<?> close() {
    return Future.join(List.copyOf(steps.values())).transform(over -> store().mapEmpty())
      .transform(over -> blocking(() -> {
        file.close();
        return file;
      })).otherwiseEmpty();
  }
}
