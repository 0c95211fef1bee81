package io.rafty.vertx;

import io.rafty.vertx.options.OptionKind;
import io.rafty.vertx.options.OptionTable;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the tables of options, from their Javadoc and their validation. */
public final class OptionsTable {

  private static final String HEAD = "[cols=\"2,1,2,5\"]\n|===\n| option | default | allowed | what\n\n";
  /** Nested options of this library have their own rows. Those of Vert.x share one. */
  private static final Set<String> LISTED_BELOW = Set.of("snapshots", "security");
  private static final Pattern NUMBER = Pattern.compile("\\d+");
  private static final Pattern OPTION = Pattern.compile(
    "\\{@link\\s+(?:[\\w.]*Options)?#(?:get|is|set)(\\w)(\\w*)(?:\\([^)]*\\))?\\}");
  private static final String[] SIZES = {"GB", "MB", "KB"};
  private static final String[] DURATIONS = {"d", "h", "m", "s"};
  private static final long[] MILLIS = {86_400_000, 3_600_000, 60_000, 1000};

  private OptionsTable() {
  }

  /** The names of the fields of a class of options. One without a row would be lost in every copy. */
  public static Set<String> fields(Class<?> options) {
    return Stream.of(options.getDeclaredFields()).filter(field -> !Modifier.isStatic(field.getModifiers()))
      .map(Field::getName).collect(Collectors.toCollection(TreeSet::new));
  }

  /** The table for a node, with its nested options. */
  static String ofNode() throws IOException {
    JsonObject named = new JsonObject().put("nodeId", "1");
    StringBuilder text = new StringBuilder(HEAD);
    rows(text, "RaftOptions", "", new RaftOptions().table(),
      tried -> new RaftOptions(named.copy().mergeIn(tried)).validate());
    rows(text, "SnapshotOptions", "snapshots.", new SnapshotOptions().table(),
      tried -> new RaftOptions(named.copy().put("snapshots", tried)).validate());
    rows(text, "SecurityOptions", "security.", new SecurityOptions().table(),
      tried -> new RaftOptions(named.copy().put("security", tried)).validate());
    return text.append("|===\n").toString();
  }

  /**
   * The table for one type of options.
   *
   * @param type     the class, with its package below the root package
   * @param validate creates and validates such options
   */
  public static String of(String type, OptionTable defaults, Consumer<JsonObject> validate) throws IOException {
    StringBuilder text = new StringBuilder(HEAD);
    rows(text, type, "", defaults, validate);
    return text.append("|===\n").toString();
  }

  private static void rows(StringBuilder text, String type, String prefix, OptionTable table,
                           Consumer<JsonObject> validate) throws IOException {
    String source = Files.readString(SourceFile.ofLibrary(type).orElseThrow());
    JsonObject defaults = table.toJson();
    table.kinds().forEach((name, kind) -> {
      if (!LISTED_BELOW.contains(name)) {
        text.append("| `").append(prefix).append(name).append("` | ")
          .append(standard(kind, defaults.getValue(name, ""))).append(" | ").append(allowed(name, kind, validate))
          .append(" | ").append(javadoc(source, name)).append('\n');
      }
    });
  }

  private static String standard(OptionKind kind, Object value) {
    boolean none = value.equals("") || value.equals(new JsonArray()) || kind == OptionKind.OPTIONS;
    return none ? "" : "`" + (value instanceof Number ? readable(kind, value.toString()) : value) + "`";
  }

  /** The allowed values, taken from the error message for a value that is too small. */
  private static String allowed(String name, OptionKind kind, Consumer<JsonObject> validate) {
    if (kind == OptionKind.TEXTS || kind == OptionKind.FLAG || kind == OptionKind.OPTIONS) {
      return kind.allowed();
    }
    Object tooLittle = kind == OptionKind.TEXT ? "" : -2;
    try {
      validate.accept(new JsonObject().put(name, tooLittle));
      return kind.allowed();
    } catch (IllegalArgumentException e) {
      String said = e.getMessage().replaceAll("(?s).*; allowed: ", "");
      return NUMBER.matcher(said).replaceAll(number -> readable(kind, number.group()));
    }
  }

  private static String readable(OptionKind kind, String number) {
    return switch (kind) {
      case MILLIS -> duration(Long.parseLong(number));
      case BYTES, INT_BYTES -> size(Long.parseLong(number));
      default -> number;
    };
  }

  private static String duration(long millis) {
    for (int i = 0; i < MILLIS.length; i++) {
      if (millis > 0 && millis % MILLIS[i] == 0 || i == 0 && millis > 10 * MILLIS[0]) {
        return millis / MILLIS[i] + DURATIONS[i];
      }
    }
    return millis == 0 ? "0" : millis + "ms";
  }

  private static String size(long bytes) {
    for (int i = 0; i < SIZES.length; i++) {
      if (bytes > 0 && bytes % (1L << 10 * (SIZES.length - i)) == 0) {
        return bytes / (1L << 10 * (SIZES.length - i)) + SIZES[i];
      }
    }
    return Long.toString(bytes);
  }

  /** The Javadoc of the getter, or of the setter if the getter has none. */
  private static String javadoc(String source, String name) {
    String method = name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1);
    for (String prefix : new String[] {"(?:get|is)", "set"}) {
      Matcher found = Pattern.compile("/\\*\\*((?:(?!\\*/).)*)\\*/\\s+public \\S+ " + prefix + method
        + "\\(", Pattern.DOTALL).matcher(source);
      if (found.find()) {
        String plain = found.group(1).replaceAll("\\s*\\n\\s*\\* ?", " ").strip();
        return OPTION.matcher(plain).replaceAll(other -> "`" + other.group(1).toLowerCase(Locale.ROOT) + other.group(2)
          + "`")
          .replaceAll("\\{@(?:link|code) #?([\\w.#():{@ ]+)\\}", "`$1`")
          .replace("`RaftNode#request`", "`RaftNode.request`");
      }
    }
    throw new AssertionError("option '" + name + "' has no Javadoc");
  }
}
