package io.rafty.vertx.mutation;

import io.rafty.vertx.internal.node.SteadyClock;
import io.rafty.vertx.log.SyncedFolders;
import io.rafty.vertx.sim.IdleGroup;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.verticle.SilentServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Planted bugs in the code that the simulator replaces: real files, the real clock, and the server of groups. */
final class RealMutations {

  /**
   * The number of attempts. On a busy machine, a stall can wake an idle group, which hides a broken shared heartbeat.
   */
  private static final int ATTEMPTS = 3;

  static final Hunt HUNT = new Hunt("real.md", ATTEMPTS, List.of(
    sync("A real file is never synced", "log/FolderDisk", "        channel.force(false);\n", ""),
    sync("A real folder is never synced", "log/FolderDisk", "FolderLock.sync(folder);", "Files.size(folder);"),
    sync("Of two real files, one is synced", "log/FolderDisk", "      other.force();\n", ""),
    sync("A new data folder is not synced into its parent", "storage/FolderLock", "        sync(path);\n", ""),
    sync("A restored file is not synced", "storage/folders/FolderSnapshotFiles", "    file.force(false);\n", ""),
    sync("A restored folder is not synced", "storage/folders/FolderSnapshotFiles", "channel.force(true);",
      "channel.size();"),
    sync("The file of a backup is not synced", "tool/backup/Download", "      }\n      file.force();\n", "      }\n"),
    sync("The name of a backup is not synced", "tool/backup/Download", "disk.syncFolder();", ""),
    bug("A node reads a clock that can be set", new MutatedSources.Edit("node/VertxEnv",
      "TimeUnit.NANOSECONDS.toMillis(nanos())", "System.currentTimeMillis()"), SteadyClock.class, SteadyClock.STEADY),
    pulse("The heartbeat that groups share beats once", "RaftGroups", "      repeat(pulse);\n", ""),
    pulse("The heartbeat that groups share wakes none of them", "RaftGroups", "silentServer + GroupName.path(name)",
      "silentServer")));

  private RealMutations() {
  }

  private static Mutation sync(String name, String file, String text, String instead) {
    return bug(name, new MutatedSources.Edit(file, text, instead), SyncedFolders.class, SyncedFolders.SYNCED);
  }

  private static Mutation pulse(String name, String file, String text, String instead) {
    return bug(name, new MutatedSources.Edit(file, text, instead), SilentServer.class, IdleGroup.SHARED_HEARTBEAT);
  }

  private static Mutation bug(String name, MutatedSources.Edit edit, Class<? extends Consumer<Path>> judge,
                              String invariant) {
    MutatedSources.edited(List.of(edit));
    return new Mutation(name, "The real world", () -> {
      Plant library = new LibraryLoader(MutatedSources.compile(List.of(edit)));
      return () -> library;
    }, (seed, plant) -> {
      try {
        Object mutant = ((LibraryLoader) plant).loadClass(judge.getName()).getConstructor().newInstance();
        Consumer.class.getMethod("accept", Object.class)
          .invoke(mutant, Files.createTempDirectory(Path.of("target").toAbsolutePath(), "planted"));
      } catch (ReflectiveOperationException | IOException e) {
        if (e.getCause() instanceof Violation caught) {
          throw caught;
        }
        throw new IllegalStateException(e);
      }
    }, Set.of(invariant));
  }
}
