package io.rafty.vertx.tool.internal.folder;

import static io.rafty.vertx.tool.internal.migration.MigrationFileOperations.allowed;

import io.rafty.vertx.internal.storage.verify.DamagedWrite;
import io.rafty.vertx.tool.internal.migration.MigrationFileOperations;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Transfers the files that a command writes to the server's user. The files are private, so a server could not
 * otherwise read what root has written for it.
 */
public final class FileOwnershipTransfer {

  /** The files that the library writes. Any other file in the folder is left alone. */
  private static final Pattern WRITTEN = Pattern.compile(
    "lock|rafty-applied|hard-state(-copy)?|[0-9-]{19,39}\\.(log|snapshot)(\\.part)?|" + Pattern.quote(AuditLog.NAME)
    + "|[0-9]{19}\\.log" + Pattern.quote(DamagedWrite.COPY_SUFFIX) + ".+");

  private final DataFolder folder;
  private final List<Path> newFolders;
  /** The owner, group and permissions that the new files should get; empty on a file system without owners. */
  private final Optional<PosixFileAttributes> wanted;
  private final boolean shared;

  private FileOwnershipTransfer(DataFolder folder, List<Path> newFolders, Path like) throws IOException {
    this.folder = folder;
    this.newFolders = newFolders;
    this.wanted = Files.getFileAttributeView(like, PosixFileAttributeView.class) == null ? Optional.empty()
      : Optional.of(Files.readAttributes(like, PosixFileAttributes.class));
    // servers may share files by their group, as in containers that get a new user on each start
    this.shared = wanted.filter(file -> file.isRegularFile()
      && file.permissions().contains(PosixFilePermission.GROUP_WRITE)).isPresent();
  }

  /**
   * Prepares the transfer for an existing server. The server's user is the owner of its hard state, because the folder
   * itself may be a volume that belongs to root.
   *
   * @throws ToolException if the current user cannot transfer files to that owner
   */
  public static FileOwnershipTransfer ofServer(DataFolder folder) throws IOException {
    Path like = Stream.of("hard-state", "hard-state-copy").map(folder.log()::resolve).filter(Files::exists).findFirst()
      .orElse(folder.log());
    FileOwnershipTransfer ownership = new FileOwnershipTransfer(folder, List.of(), like);
    Path trial = Files.createTempFile(folder.log(), "owner", ".part");
    try {
      if (!ownership.give(trial)) {
        throw new ToolException(ExitCode.IO_ERROR, like + " belongs to user " + Files.getOwner(like).getName()
          + ", who could not use the new files: run the command as that user, or as root");
      }
    } finally {
      Files.delete(trial);
    }
    return ownership;
  }

  /**
   * Prepares the transfer for a new server. Its user is assumed to be the owner of its folder, or of the nearest parent
   * folder that exists.
   */
  public static FileOwnershipTransfer ofNewServer(DataFolder folder) throws IOException {
    List<Path> missing = missing(folder.log());
    Path like = missing.isEmpty() ? folder.log() : missing.get(missing.size() - 1).resolve("..").normalize();
    missing.addAll(missing(folder.snapshots()));
    return new FileOwnershipTransfer(folder, missing, like);
  }

  private static List<Path> missing(Path folder) {
    List<Path> missing = new ArrayList<>();
    Path path = folder.toAbsolutePath().normalize();
    while (path != null && !Files.exists(path)) {
      missing.add(path);
      path = path.getParent();
    }
    return missing;
  }

  /**
   * Transfers the files. Call this after writing, even if writing has failed. It includes the files that an earlier,
   * killed run has left.
   */
  public void handOver() throws IOException {
    List<Path> all = new ArrayList<>(newFolders.stream().filter(Files::isDirectory).toList());
    for (Path each : List.of(folder.log(), folder.snapshots())) {
      all.addAll(0, MigrationFileOperations.list(each).stream()
        .filter(file -> WRITTEN.matcher(file.getFileName().toString()).matches()).toList());
    }
    for (Path path : all) {
      give(path);
    }
  }

  /**
   * Transfers one file, and returns true if the server can now use it. Symbolic links are not followed, because the
   * server's user may have planted them.
   */
  private boolean give(Path path) throws IOException {
    if (wanted.isEmpty() || Files.isSymbolicLink(path)) {
      return true;
    }
    PosixFileAttributeView view =
      Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    PosixFileAttributes has = view.readAttributes();
    PosixFileAttributes like = wanted.get();
    if (has.owner().equals(like.owner())) {
      return true;
    }
    boolean group = has.group().equals(like.group()) || allowed(() -> view.setGroup(like.group()));
    boolean byGroup = shared && group && allowed(() -> view.setPermissions(like.permissions()));
    return allowed(() -> view.setOwner(like.owner())) || byGroup;
  }
}
