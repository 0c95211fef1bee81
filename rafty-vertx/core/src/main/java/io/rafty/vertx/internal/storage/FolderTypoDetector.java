package io.rafty.vertx.internal.storage;

import io.rafty.vertx.Printable;
import io.rafty.vertx.input.WrittenText;
import io.rafty.vertx.internal.options.ShellSyntaxDetector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/** Detects mistakes in folder names. A wrong name leads to an empty folder, and so to a new server without data. */
public final class FolderTypoDetector {

  private FolderTypoDetector() {
  }

  /** Like {@link Path#of}, but an {@link IllegalArgumentException} names the option and the cause. Does not block. */
  public static Path of(String option, String written) {
    try {
      return Path.of(written);
    } catch (InvalidPathException e) {
      String what = option + " '" + Printable.of(written) + "'";
      throw new IllegalArgumentException(written.chars().allMatch(letter -> letter < 0x80)
        ? what + " is not a path: " + e.getReason() : WrittenText.notInLocale(what), e);
    }
  }

  /**
   * Returns why a folder that is about to be created probably has the wrong name. An existing folder is always
   * accepted, because it may hold data. This method blocks.
   */
  public static Optional<String> likelyMistake(String option, Path written) {
    if (Files.exists(written)) {
      return Optional.empty();
    }
    if (!written.isAbsolute() && WrittenText.isGarbled(System.getProperty("user.dir", ""))) {
      return Optional.of(WrittenText.notInLocale(option + " '" + written + "' is in the working folder, whose name"));
    }
    for (Path path = written; path != null && !Files.exists(path); path = path.getParent()) {
      String name = String.valueOf(path.getFileName());
      if (WrittenText.isGarbled(name)) {
        return Optional.of(WrittenText.notInLocale(option + " '" + written + "'"));
      } else if (InvisibleCharacterDetector.isIn(name)) {
        return Optional.of(InvisibleCharacterDetector.refusal("in " + option + " '" + Printable.of(written.toString())
          + "', the name", name));
      } else if (isForAShell(name, path.getParent() == null)) {
        return Optional.of(option + " '" + written + "' has '" + name + "', which only a shell would replace: write the"
          + " path in full, without quotes. To use that literal name, create the folder first");
      }
    }
    return Optional.empty();
  }

  /**
   * Rejects a folder that exists under the same name in different case, as is possible on macOS and Windows: that
   * folder belongs to another group. Blocks.
   */
  public static Path requireExactCase(String option, String written) throws IOException {
    Path folder = of(option, written);
    String name = String.valueOf(folder.getFileName());
    String real = Files.exists(folder) ? String.valueOf(folder.toRealPath().getFileName()) : name;
    if (!real.equals(name) && real.equalsIgnoreCase(name)) {
      throw new IllegalArgumentException(option + " '" + written + "' is the same folder as '" + real + "', because"
        + " this file system ignores case: write the name as '" + real + "', or choose a name that differs in more than"
        + " case");
    }
    return folder;
  }

  /** True if a name has unexpanded shell syntax. {@code first} is true for the first element of a path. */
  public static boolean isForAShell(String name, boolean first) {
    return (first && name.matches("[~\"'].*")) || ShellSyntaxDetector.isIn(name);
  }
}
