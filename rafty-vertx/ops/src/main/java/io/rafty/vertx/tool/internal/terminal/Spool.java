package io.rafty.vertx.tool.internal.terminal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A named file, or a temporary one that stands in for a pipe: a backup is checked to its end before it is used. */
public record Spool(Path file, boolean temporary) implements AutoCloseable {

  /** The name for standard input or output. */
  public static final Path PIPE = Path.of("-");

  public static Spool of(Path named) {
    if (!named.equals(PIPE)) {
      if (Files.exists(named) && !Files.isRegularFile(named) && !Files.isDirectory(named)) {
        throw new ToolException(ExitCode.USAGE, named + " is a pipe or a device: write - for standard input or output");
      }
      return new Spool(named, false);
    }
    try {
      Path folder = Files.createTempDirectory("rafty");
      Path file = folder.resolve("piped");
      // for Ctrl-C; in reverse order
      Stream.of(folder, file, folder.resolve("piped.part")).forEach(each -> each.toFile().deleteOnExit());
      return new Spool(file, true);
    } catch (IOException e) {
      throw new ToolException(ExitCode.CANNOT_CREATE, "cannot create " + e.getMessage()
        + ": set TMPDIR to a folder with room for the backup", e);
    }
  }

  /** A message without the name of the temporary file, which the operator has never seen. */
  public static String named(String message) {
    return message.replaceAll("\\S*rafty\\d+.piped(\\.part)?", "the piped file");
  }

  /** The file, with all of {@code in} if it stands in for a pipe. */
  public Path filled(InputStream in) throws IOException {
    if (temporary) {
      Files.copy(in, file);
    }
    return file;
  }

  @Override
  public void close() throws IOException {
    if (temporary) {
      Files.deleteIfExists(file);
      Files.delete(file.getParent());
    }
  }
}
