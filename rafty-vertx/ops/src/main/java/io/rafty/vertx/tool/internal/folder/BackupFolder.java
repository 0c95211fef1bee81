package io.rafty.vertx.tool.internal.folder;

import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.tool.internal.migration.MigrationFileOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The layout of a backup of all groups: a folder with a {@link BackupFile} for each group. */
public final class BackupFolder {

  /** The suffix that follows the name of the group in the file name of its backup. */
  public static final String SUFFIX = ".backup";

  /** The name of a marker file that exists until every group has its backup. */
  public static final String INCOMPLETE = "incomplete";

  private BackupFolder() {
  }

  /** The sorted names of the groups that have a backup. */
  public static List<String> groups(Path folder) throws IOException {
    return MigrationFileOperations.list(folder).stream().map(file -> String.valueOf(file.getFileName()))
      .filter(name -> name.endsWith(SUFFIX)).map(name -> name.substring(0, name.length() - SUFFIX.length()))
      .filter(GroupName::isValid).sorted().toList();
  }

  public static boolean isIncomplete(Path folder) {
    return Files.exists(folder.resolve(INCOMPLETE));
  }

  public static String describeIncomplete(Path folder) {
    return "the backup in " + folder + " was not finished: groups may be missing, or be from an earlier backup";
  }
}
