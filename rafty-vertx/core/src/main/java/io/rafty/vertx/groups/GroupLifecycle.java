package io.rafty.vertx.groups;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.DeletedGroup;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.conditions.ConditionKind;
import io.rafty.vertx.groups.RegistryEntry.Kind;
import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.log.Journal;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.LogLines;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.WorkerExecutor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * Keeps the {@link GroupRegistry} of a server on its disk, and its groups in line with it: what is deleted is stopped,
 * and its folder goes. The folder goes last, after the application has cleaned up: until then, it is the durable
 * reminder that holds the name. Runs on the context of the server.
 */
final class GroupLifecycle {

  private final Env env;
  private final RaftOptions options;
  private final WorkerExecutor disks;
  private final Journal journal;
  private final Map<String, DeployedGroup> deployedGroups;
  private final GroupCoordinator.DeletionHandler deletionHandler;
  private final ServerConditions conditions;
  private final GroupRegistry registry = new GroupRegistry();
  private final RegistryFile file;
  private final GroupFolders folders;

  /** The last step for each name that has one open. A deployment and a deletion must not share the folder. */
  private final Map<String, Future<?>> steps = new HashMap<>();

  /** The groups that are stopped and being removed, each with the end of the application's part in that. */
  private final Map<String, Promise<Void>> going = new HashMap<>();

  /** The members that {@link #see} has noted last, of each deployed group. */
  private final Map<String, Configuration> seen = new HashMap<>();

  /** The last work on the file. A failure is final: after a gap, a server that counts as heard would not be. */
  private Future<?> stored = Future.succeededFuture();
  private int storedFacts;
  private boolean closed;

  /** {@code seats} is a view of the deployed groups. */
  GroupLifecycle(Env env, RaftOptions options, WorkerExecutor disks, Journal journal,
        Map<String, DeployedGroup> deployedGroups, GroupCoordinator.DeletionHandler deletionHandler,
        ServerConditions conditions) {
    this.env = env;
    this.options = options;
    this.disks = disks;
    this.journal = journal;
    this.deployedGroups = deployedGroups;
    this.deletionHandler = deletionHandler;
    this.conditions = conditions;
    this.folders = new GroupFolders(Path.of(options.getDataFolder()));
    this.file = new RegistryFile(FolderDisk.of(folders.data().resolve(RegistryFile.FOLDER)));
  }

  GroupRegistry registry() {
    return registry;
  }

  /** Reads the register, and adds the folders that it lacks: those of an earlier release, or of a restore. */
  Future<?> open() {
    stored = blocking(file::open).compose(entries -> {
      entries.forEach(registry::add);
      storedFacts = registry.size();
      return blocking(folders::names);
    }).compose(names -> {
      List<String> unknown = names.stream().filter(name -> registry.living(name).isEmpty()).toList();
      return blocking(() -> {
        List<RegistryEntry> found = new ArrayList<>();
        for (String name : unknown) {
          folders.clusterId(name).filter(id -> !id.isEmpty())
            .ifPresent(id -> found.add(new RegistryEntry(Kind.EXISTS, name, id)));
        }
        return found;
      }).onSuccess(found -> found.forEach(registry::add)).map(names);
    }).onSuccess(names -> env.execute(() -> names.forEach(name -> sweep(name, false)))).onFailure(this::fileFailed);
    // listed before any other folder is being erased
    return stored.compose(locked -> blocking(folders::halfErased)).onSuccess(all -> all.forEach(this::finishErasing));
  }

  private void finishErasing(Path folder) {
    inTurn(folder.toString(), () -> blocking(() -> {
      GroupFolders.erase(folder);
      return folder;
    })).onFailure(cause -> conditions.set(ConditionKind.DELETION_FAILING, String.valueOf(folder.getFileName()),
      "the remains of a deleted group in " + folder + " cannot be removed: " + cause + ". Check the disk, and restart"
        + " this server"));
  }

  private void fileFailed(Throwable cause) {
    conditions.set(ConditionKind.REGISTRY_FAILING, "", "the register of groups cannot be used: " + cause.getMessage()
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
    if (works() && storedFacts < registry.size()) {
      stored = stored.compose(before -> {
        List<RegistryEntry> entries = registry.from(storedFacts, Integer.MAX_VALUE);
        storedFacts = registry.size();
        return entries.isEmpty() ? Future.succeededFuture() : blocking(() -> {
          file.append(entries);
          return entries;
        }).onFailure(this::fileFailed).mapEmpty();
      });
    }
    return stored;
  }

  /** Notes the cluster of a deployed group, and its voters. */
  void see(DeployedGroup group) {
    NodeState state = group.node().state();
    Configuration members = state.configuration();
    String id = members.clusterId();
    if (id.isEmpty()) {
      return;
    }
    // a crash may still undo a bootstrap that is not durable, and the name must then be free
    if (state.durableIndex() > 0 && !members.equals(seen.put(group.name(), members))) {
      registry.add(new RegistryEntry(Kind.EXISTS, group.name(), id));
      note(group.name(), members);
    }
    if (registry.isDeleted(group.name(), id) && !steps.containsKey(group.name())) {
      sweep(group.name(), false);
    }
  }

  /** A group is no longer deployed. */
  void seeLast(DeployedGroup group) {
    see(group);
    seen.remove(group.name());
  }

  private void note(String name, Configuration members) {
    if (!members.voters().isEmpty()) {
      registry.add(new RegistryEntry(Kind.VOTERS, name, members.clusterId(),
        VoterSets.of(name, members, options.getNodeId()).toText()));
    }
  }

  /** The voters of a cluster, as far as this server has seen them, or has them in a folder. */
  Future<Optional<VoterSets>> votersOf(String name, String id) {
    Optional.ofNullable(deployedGroups.get(name)).ifPresent(this::see);
    Future<?> noted = registry.voters(name, id).isPresent() ? Future.succeededFuture()
      : blocking(() -> folders.clusterId(name).equals(Optional.of(id)) ? folders.members(name) : Configuration.NONE)
        .onSuccess(members -> note(name, members));
    return noted.transform(read -> Future.succeededFuture(registry.voters(name, id)));
  }

  /** Adds the facts that come straight from the caller of a deletion, and carries them out. */
  Future<?> learnOrder(List<RegistryEntry> order) {
    order.forEach(registry::add);
    return carryOut(order, true);
  }

  /**
   * Adds the facts of another server, and carries out the new deletions among them.
   *
   * @param inContact false if this server was away, and may have commands that the caller of a deletion did not know
   *                  of. It then only sets the folder aside
   */
  Future<?> learn(List<RegistryEntry> entries, boolean inContact) {
    return carryOut(entries.stream().filter(registry::add).toList(), inContact);
  }

  private Future<?> carryOut(List<RegistryEntry> entries, boolean erase) {
    return Future.all(entries.stream().filter(entry -> entry.kind().deletes()).map(RegistryEntry::name).distinct()
      .map(name -> sweep(name, erase)).toList()).compose(swept -> store());
  }

  /** Carries out an order. A group that is stopped for good counts as deleted, however long its data takes to go. */
  Future<?> obey(List<RegistryEntry> order) {
    Promise<Void> done = Promise.promise();
    Env.Timer late = env.schedule(options.getMaxElectionTimeout(), () -> {
      if (order.stream().allMatch(entry -> going.containsKey(entry.name()))) {
        store().onSuccess(durable -> done.tryComplete());
      }
    });
    learnOrder(order).onSuccess(removed -> done.tryComplete()).onFailure(done::tryFail);
    return done.future().andThen(end -> late.cancel());
  }

  /** The cluster of this server's copy of a group; an empty text if that has none, and empty if there is no copy. */
  Future<Optional<String>> copyOf(String name) {
    Optional<String> deployed = Optional.ofNullable(deployedGroups.get(name)).map(DeployedGroup::clusterId);
    return deployed.filter(id -> !id.isEmpty()).isPresent() ? Future.succeededFuture(deployed)
      : blocking(() -> folders.clusterId(name).or(() -> deployed));
  }

  private Future<?> sweep(String name, boolean ordered) {
    return registry.hasDeletions(name) ? inTurn(name, () -> clear(name, ordered)) : Future.succeededFuture();
  }

  /** Removes this server's copy of a group if that is deleted. Only within {@link #inTurn}. */
  Future<?> clear(String name, boolean ordered) {
    return !registry.hasDeletions(name) ? Future.succeededFuture() : copyOf(name).compose(copy -> copy
      .filter(id -> registry.isDeleted(name, id))
      .map(id -> store().compose(durable -> remove(name, id, ordered && registry.wasMeant(name, id))))
      .orElseGet(Future::succeededFuture));
  }

  /** Removes a copy that is of no known cluster. One that cannot be read may be of any, so it is kept. */
  Future<?> removeUnjoined(String name) {
    return inTurn(name, () -> copyOf(name).compose(copy -> copy.filter(GroupFolders::isCluster).isPresent()
      ? Future.failedFuture(new RejectedException(Reason.CHANGE_IN_PROGRESS, "group '" + name + "' has just begun to"
        + " run on server '" + options.getNodeId() + "': call delete again if it is to go"))
      : copy.map(id -> remove(name, Configuration.NO_CLUSTER, id.isEmpty())).orElseGet(Future::succeededFuture)));
  }

  /** Runs a step after all earlier ones for that name. */
  Future<?> inTurn(String name, Supplier<Future<?>> step) {
    Future<?> next = steps.getOrDefault(name, Future.succeededFuture()).transform(before -> step.get().mapEmpty());
    steps.put(name, next);
    return next.andThen(over -> steps.remove(name, next));
  }

  /** Stops a group, lets the application clean up, and moves the folder away. Only within {@link #inTurn}. */
  private Future<Void> remove(String name, String id, boolean erase) {
    Optional<DeployedGroup> seat = Optional.ofNullable(deployedGroups.get(name));
    DeletedGroup group = new DeletedGroup(name, id, !erase, seat.isPresent());
    return after(seat.<Future<?>>map(DeployedGroup::end).orElse(Future.succeededFuture()))
      .compose(stopped -> cleanUp(group)).compose(clean -> removeFolder(group)).<Void>transform(end -> {
        going.remove(name);
        if (end.succeeded()) {
          conditions.clear(ConditionKind.DELETION_FAILING, name);
          env.execute(() -> deletionHandler.deleted(group));
          return Future.succeededFuture();
        } else if (!closed) {
          conditions.set(ConditionKind.DELETION_FAILING, name, end.cause().getMessage() + ". Correct that: this server"
            + " tries again when it restarts, or the name is deployed or deleted");
        }
        return Future.failedFuture(end.cause());
      });
  }

  /** Succeeds on this context, however and wherever the other Future ends. */
  private Future<Void> after(Future<?> other) {
    return Future.future(back -> other.onComplete(end -> env.execute(back::complete)));
  }

  private Future<Void> cleanUp(DeletedGroup group) {
    if (closed) {
      return Future.failedFuture(stopping());
    }
    String but = "group '" + group.name() + "' is deleted, but a handler of onDeleting ";
    Promise<Void> clean = Promise.promise();
    going.put(group.name(), clean);
    Env.Timer slow = env.schedule(options.getRequestTimeout(), () -> conditions.set(ConditionKind.DELETION_FAILING,
      group.name(), but + "has not ended yet. The name is held until then, so it must not wait for a deployment or"
        + " deletion of it"));
    Guard.call(() -> deletionHandler.deleting(group)).onComplete(end -> env.execute(() -> {
      if (end.succeeded()) {
        clean.tryComplete();
      } else {
        clean.tryFail(new IllegalStateException(but + "has failed: " + end.cause(), end.cause()));
      }
    }));
    return clean.future().andThen(end -> slow.cancel());
  }

  private Future<?> removeFolder(DeletedGroup group) {
    // a journal that is opened later would park the entries of a folder that has gone
    return after(journal.open()).compose(open -> blocking(() -> folders.remove(group.name(), !group.setAside())))
      .onSuccess(kept -> kept.ifPresent(folder -> LogLines.advise(env, options.getNodeId(), "group '" + group.name()
        + "' is deleted. This copy may have commands that the caller did not know of, so its folder is now " + folder
        + ", which this server does not use any more")))
      .recover(cause -> Future.failedFuture(new LogUnavailableException("group '" + group.name() + "' is deleted, but"
        + " its folder cannot be removed: " + cause, cause)));
  }

  RejectedException stopping() {
    return new RejectedException(Reason.STOPPED, "server '" + options.getNodeId() + "' is stopping");
  }

  /** Waits for no handler of the application: the next start calls it again. Never fails. */
  Future<?> close() {
    closed = true;
    List.copyOf(going.values()).forEach(clean -> clean.tryFail(stopping()));
    return Future.join(List.copyOf(steps.values())).transform(over -> store().mapEmpty())
      .transform(over -> blocking(() -> {
        file.close();
        return file;
      })).otherwiseEmpty();
  }
}
