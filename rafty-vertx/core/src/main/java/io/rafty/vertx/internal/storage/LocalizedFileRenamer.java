package io.rafty.vertx.internal.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Renames segment and snapshot files whose names contain non-ASCII digits. Releases af37554 and 2da5714d write such
 * names under some locales, such as Arabic or Persian.
 */
public final class LocalizedFileRenamer {

  private static final Pattern NAME = Pattern.compile("\\p{Nd}{19}(\\.log|-\\p{Nd}{19}\\.snapshot(\\.part)?)");
  private static final String SUPERSEDED = ".superseded";

  private LocalizedFileRenamer() {
  }

  /**
   * Returns the files with localized digits, keyed by their new names. If any new name already exists, a server that
   * did not recognize the files has started a new log in this folder. The two logs must not be mixed, so all new names
   * then get the suffix ".superseded".
   */
  public static Map<String, Path> find(Path folder) throws IOException {
    List<Path> local = DescriptorReserve.open(() -> {
      try (Stream<Path> all = Files.list(folder)) {
        return all.filter(file -> !file.getFileName().toString().matches("\\p{ASCII}*"))
          .filter(file -> NAME.matcher(name(file)).matches()).toList();
      }
    });
    String suffix = local.stream().anyMatch(LocalizedFileRenamer::taken) ? SUPERSEDED : "";
    Map<String, Path> found = new TreeMap<>();
    local.forEach(file -> found.put(inAscii(file) + suffix, file));
    return found;
  }

  /**
   * Renames the files in a folder that the caller has locked. Files whose ASCII names already exist are renamed last,
   * so that a rerun after a crash still finds the conflict, and uses the same suffix.
   */
  public static void rename(Path folder) throws IOException {
    for (Map.Entry<String, Path> file : find(folder).entrySet().stream()
      .sorted(Comparator.comparing(each -> taken(each.getValue()))).toList()) {
      Files.move(file.getValue(), folder.resolve(file.getKey()), StandardCopyOption.ATOMIC_MOVE);
      FolderLock.sync(folder);
    }
  }

  private static boolean taken(Path file) {
    return Files.exists(file.resolveSibling(inAscii(file)));
  }

  /** Returns the file name by way of its URI, because {@link Path#toString} loses non-ASCII characters under LANG=C. */
  private static String name(Path file) {
    String path = file.toUri().getPath();
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private static String inAscii(Path file) {
    StringBuilder ascii = new StringBuilder();
    name(file).codePoints()
      .forEach(each -> ascii.appendCodePoint(Character.isDigit(each) ? '0' + Character.digit(each, 10) : each));
    return ascii.toString();
  }
}
