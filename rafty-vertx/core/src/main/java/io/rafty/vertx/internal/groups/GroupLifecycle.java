package io.rafty.vertx.internal.groups;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.DeletedGroup;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.groups.GroupRegistryEntry.Kind;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.LogLines;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.log.Journal;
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
 * Persists the {@link GroupRegistry} of a server, and applies its deletions: a deleted group is stopped, and its folder
 * is removed. The folder is removed last, after the application has cleaned up, because it is the durable record that
 * keeps the name reserved until then. Runs on the context of the server.
 */
final class GroupLifecycle {

  private final Env env;
  private final RaftOptions options;
  private final WorkerExecutor disks;
  private final Journal journal;
  private final Map<String, DeployedGroup> deployedGroups;
  private final GroupCoordinator.DeletionHandler deletionHandler;
  private final ServerHealthConditions conditions;
  private final GroupRegistry registry = new GroupRegistry();
  private final RegistryFile file;
  private final GroupFolders folders;

  /** By group name, the last queued step. A deployment and a deletion must not use the folder at the same time. */
  private final Map<String, Future<?>> steps = new HashMap<>();

  /** The stopped groups that are being removed. Each promise completes when the application has cleaned up. */
  private final Map<String, Promise<Void>> removing = new HashMap<>();

  /** For each deployed group, the configuration that {@link #observe} recorded last. */
  private final Map<String, Configuration> seen = new HashMap<>();

  /**
   * The latest file operation. A failure is permanent: if the file lacked an entry, a later HEARD entry would falsely
   * claim that this server has all entries of another server.
   */
  private Future<?> stored = Future.succeededFuture();
  private int storedEntries;
  private boolean closed;

  /** Creates the lifecycle. {@code deployedGroups} is a live view of the coordinator's map. */
  GroupLifecycle(Env env, RaftOptions options, WorkerExecutor disks, Journal journal,
        Map<String, DeployedGroup> deployedGroups, GroupCoordinator.DeletionHandler deletionHandler,
        ServerHealthConditions conditions) {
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

  /** Reads the registry, and adds groups that only have a folder, as after an upgrade or a restore. */
  Future<?> open() {
    stored = blocking(file::open).compose(entries -> {
      entries.forEach(registry::add);
      storedEntries = registry.size();
      return blocking(folders::names);
    }).compose(names -> {
      List<String> unknown = names.stream().filter(name -> registry.living(name).isEmpty()).toList();
      return blocking(() -> {
        List<GroupRegistryEntry> found = new ArrayList<>();
        for (String name : unknown) {
          folders.clusterId(name).filter(id -> !id.isEmpty())
            .ifPresent(id -> found.add(new GroupRegistryEntry(Kind.EXISTS, name, id)));
        }
        return found;
      }).onSuccess(found -> found.forEach(registry::add)).map(names);
    }).onSuccess(names -> env.execute(() -> names.forEach(name -> sweep(name, false)))).onFailure(this::fileFailed);
    // list the half-erased folders before this process erases any folder, so that the list has only leftovers
    return stored.compose(locked -> blocking(folders::halfErased)).onSuccess(all -> all.forEach(this::finishErasing));
  }

  private void finishErasing(Path folder) {
    runExclusively(folder.toString(), () -> blocking(() -> {
      GroupFolders.erase(folder);
      return folder;
    })).onFailure(cause -> conditions.set(HealthConditionKind.DELETION_FAILING, String.valueOf(folder.getFileName()),
      "the remains of a deleted group in " + folder + " cannot be removed: " + cause + ". Check the disk, and restart"
        + " this server"));
  }

  private void fileFailed(Throwable cause) {
    conditions.set(HealthConditionKind.REGISTRY_FAILING, "", "the group registry cannot be used: " + cause.getMessage()
      + ". Restart this server with a working data folder. Until then, it cannot delete groups, and a new group can"
      + " bootstrap only if all servers run");
  }

  /** False after a failure to read or write the file, since entries may then be missing. */
  boolean isUsable() {
    return !stored.failed();
  }

  private <T> Future<T> blocking(Callable<T> work) {
    return Future.succeededFuture().compose(now -> disks.executeBlocking(work, false));
  }

  /** Completes when all entries are durable. */
  Future<?> store() {
    if (isUsable() && storedEntries < registry.size()) {
      stored = stored.compose(before -> {
        List<GroupRegistryEntry> entries = registry.from(storedEntries, Integer.MAX_VALUE);
        storedEntries = registry.size();
        return entries.isEmpty() ? Future.succeededFuture() : blocking(() -> {
          file.append(entries);
          return entries;
        }).onFailure(this::fileFailed).mapEmpty();
      });
    }
    return stored;
  }

  /** Records the cluster id and the voters of a deployed group, and removes the group if its cluster is deleted. */
  void observe(DeployedGroup group) {
    NodeState state = group.node().state();
    Configuration members = state.configuration();
    String id = members.clusterId();
    if (id.isEmpty()) {
      return;
    }
    // a crash may still undo a bootstrap that is not durable, and the name must then be free
    if (state.durableIndex() > 0 && !members.equals(seen.put(group.name(), members))) {
      registry.add(new GroupRegistryEntry(Kind.EXISTS, group.name(), id));
      recordVoters(group.name(), members);
    }
    if (registry.isDeleted(group.name(), id) && !steps.containsKey(group.name())) {
      sweep(group.name(), false);
    }
  }

  /** Records the final state of a group that is being undeployed. */
  void observeLast(DeployedGroup group) {
    observe(group);
    seen.remove(group.name());
  }

  private void recordVoters(String name, Configuration members) {
    if (!members.voters().isEmpty()) {
      registry.add(new GroupRegistryEntry(Kind.VOTERS, name, members.clusterId(),
        VoterSets.of(name, members, options.getNodeId()).toText()));
    }
  }

  /** The voters of a cluster, from the registry or else from the group's folder; empty if neither has them. */
  Future<Optional<VoterSets>> votersOf(String name, String id) {
    Optional.ofNullable(deployedGroups.get(name)).ifPresent(this::observe);
    Future<?> noted = registry.voters(name, id).isPresent() ? Future.succeededFuture()
      : blocking(() -> folders.clusterId(name).equals(Optional.of(id)) ? folders.members(name) : Configuration.NONE)
        .onSuccess(members -> recordVoters(name, members));
    return noted.transform(read -> Future.succeededFuture(registry.voters(name, id)));
  }

  /** Adds and applies deletions that come directly from a call of {@code delete}. */
  Future<?> applyDeletions(List<GroupRegistryEntry> order) {
    order.forEach(registry::add);
    return removeDeleted(order, true);
  }

  /**
   * Adds the entries of another server, and applies any new deletions among them.
   *
   * @param inContact false if this server was out of contact. It may then have commands that the caller of {@code
   *                  delete} did not know of, so the folder is quarantined instead of erased
   */
  Future<?> learn(List<GroupRegistryEntry> entries, boolean inContact) {
    return removeDeleted(entries.stream().filter(registry::add).toList(), inContact);
  }

  private Future<?> removeDeleted(List<GroupRegistryEntry> entries, boolean erase) {
    return Future.all(entries.stream().filter(entry -> entry.kind().deletes()).map(GroupRegistryEntry::name).distinct()
      .map(name -> sweep(name, erase)).toList()).compose(swept -> store());
  }

  /**
   * Applies the deletions that another server has sent. After an election timeout, it is enough that the groups have
   * stopped permanently, because removing their data may take much longer.
   */
  Future<?> applyRemoteDeletions(List<GroupRegistryEntry> order) {
    Promise<Void> done = Promise.promise();
    Env.Timer late = env.schedule(options.getMaxElectionTimeout(), () -> {
      if (order.stream().allMatch(entry -> removing.containsKey(entry.name()))) {
        store().onSuccess(durable -> done.tryComplete());
      }
    });
    applyDeletions(order).onSuccess(removed -> done.tryComplete()).onFailure(done::tryFail);
    return done.future().andThen(end -> late.cancel());
  }

  /** The cluster id of this server's copy of a group: "" if it has no cluster yet, and no value if there is no copy. */
  Future<Optional<String>> copyOf(String name) {
    Optional<String> deployed = Optional.ofNullable(deployedGroups.get(name)).map(DeployedGroup::clusterId);
    return deployed.filter(id -> !id.isEmpty()).isPresent() ? Future.succeededFuture(deployed)
      : blocking(() -> folders.clusterId(name).or(() -> deployed));
  }

  private Future<?> sweep(String name, boolean ordered) {
    return registry.hasDeletions(name) ? runExclusively(name, () -> clear(name, ordered)) : Future.succeededFuture();
  }

  /** Removes this server's copy of a group if its cluster is deleted. Call only within {@link #runExclusively}. */
  Future<?> clear(String name, boolean ordered) {
    return !registry.hasDeletions(name) ? Future.succeededFuture() : copyOf(name).compose(copy -> copy
      .filter(id -> registry.isDeleted(name, id))
      .map(id -> store().compose(durable -> remove(name, id, ordered && registry.wasMeant(name, id))))
      .orElseGet(Future::succeededFuture));
  }

  /**
   * Removes a copy that belongs to no known cluster. An unreadable copy may belong to any cluster, so it is
   * quarantined.
   */
  Future<?> removeUnjoined(String name) {
    return runExclusively(name, () -> copyOf(name).compose(copy -> copy.filter(GroupFolders::isCluster).isPresent()
      ? Future.failedFuture(new RejectedException(Reason.CHANGE_IN_PROGRESS, "group '" + name + "' has just started on"
      + " server '" + options.getNodeId() + "': call delete again to delete it anyway"))
      : copy.map(id -> remove(name, Configuration.NO_CLUSTER, id.isEmpty())).orElseGet(Future::succeededFuture)));
  }

  /** Runs a step after all earlier steps for that name have ended. */
  Future<?> runExclusively(String name, Supplier<Future<?>> step) {
    Future<?> next = steps.getOrDefault(name, Future.succeededFuture()).transform(before -> step.get().mapEmpty());
    steps.put(name, next);
    return next.andThen(over -> steps.remove(name, next));
  }

  /** Stops a group, lets the application clean up, and removes the folder. Call only within {@link #runExclusively}. */
  private Future<Void> remove(String name, String id, boolean erase) {
    Optional<DeployedGroup> deployed = Optional.ofNullable(deployedGroups.get(name));
    DeletedGroup group = new DeletedGroup(name, id, !erase, deployed.isPresent());
    return after(deployed.<Future<?>>map(DeployedGroup::end).orElse(Future.succeededFuture()))
      .compose(stopped -> cleanUp(group)).compose(clean -> removeFolder(group)).<Void>transform(end -> {
        removing.remove(name);
        if (end.succeeded()) {
          conditions.clear(HealthConditionKind.DELETION_FAILING, name);
          env.execute(() -> deletionHandler.deleted(group));
          return Future.succeededFuture();
        } else if (!closed) {
          conditions.set(HealthConditionKind.DELETION_FAILING, name, end.cause()
            .getMessage() + ". Fix the cause: this server"
            + " retries when it restarts, or when a group of that name is deployed or deleted");
        }
        return Future.failedFuture(end.cause());
      });
  }

  /** Succeeds on this context once the other Future completes, whatever its outcome and thread. */
  private Future<Void> after(Future<?> other) {
    return Future.future(back -> other.onComplete(end -> env.execute(back::complete)));
  }

  private Future<Void> cleanUp(DeletedGroup group) {
    if (closed) {
      return Future.failedFuture(stopping());
    }
    String prefix = "group '" + group.name() + "' is deleted, but a handler of onDeleting ";
    Promise<Void> clean = Promise.promise();
    removing.put(group.name(), clean);
    Env.Timer slow =
      env.schedule(options.getRequestTimeout(), () -> conditions.set(HealthConditionKind.DELETION_FAILING,
      group.name(), prefix + "has not completed yet. The name stays reserved until then, so the handler must not wait"
        + " for a deployment or deletion of that group"));
    ExceptionSafeCalls.call(() -> deletionHandler.deleting(group)).onComplete(end -> env.execute(() -> {
      if (end.succeeded()) {
        clean.tryComplete();
      } else {
        clean.tryFail(new IllegalStateException(prefix + "has failed: " + end.cause(), end.cause()));
      }
    }));
    return clean.future().andThen(end -> slow.cancel());
  }

  private Future<?> removeFolder(DeletedGroup group) {
    // open the journal first, or it would later park the entries of a group whose folder no longer exists
    return after(journal.open()).compose(open -> blocking(() -> folders.remove(group.name(), !group.setAside())))
      .onSuccess(kept -> kept.ifPresent(folder -> LogLines.advise(env, options.getNodeId(), "group '" + group.name()
        + "' is deleted. This server's copy may have commands that the caller of delete did not know of, so its folder"
        + " was moved to " + folder + ", which this server does not use any more")))
      .recover(cause -> Future.failedFuture(new LogUnavailableException("group '" + group.name() + "' is deleted, but"
        + " its folder cannot be removed: " + cause, cause)));
  }

  RejectedException stopping() {
    return new RejectedException(Reason.STOPPED, "server '" + options.getNodeId() + "' is stopping");
  }

  /**
   * Closes the registry. This does not wait for the application's deletion handlers, because the next start calls them
   * again. Never fails.
   */
  Future<?> close() {
    closed = true;
    List.copyOf(removing.values()).forEach(clean -> clean.tryFail(stopping()));
    return Future.join(List.copyOf(steps.values())).transform(over -> store().mapEmpty())
      .transform(over -> blocking(() -> {
        file.close();
        return file;
      })).otherwiseEmpty();
  }
}
