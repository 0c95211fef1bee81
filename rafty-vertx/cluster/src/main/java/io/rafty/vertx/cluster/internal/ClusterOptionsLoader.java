package io.rafty.vertx.cluster.internal;

import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.input.Settings;
import io.rafty.vertx.input.WrittenJson;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the cluster options from a file, environment variables and system properties. Variables override the file, and
 * properties override both.
 */
public final class ClusterOptionsLoader {

  static final String PROPERTY = "rafty.cluster.";
  private static final String VARIABLE = "RAFTY_CLUSTER_";
  static final String FILE = "config";
  private static final String RESOURCE = "rafty-cluster.json";
  private static final Pattern WORD = Pattern.compile("_([a-z])");

  /** A property or variable that is set. {@code source} is its name. */
  private record Setting(String source, Settings settingsOfSource) {

    String text() {
      return settingsOfSource.text(source).orElseThrow();
    }
  }

  /** Keyed by option name, with dots between nesting levels. */
  private final Map<String, Setting> settings = new LinkedHashMap<>();
  private final List<EmptySettingWarning> empty = new ArrayList<>();
  private final List<String> allNames;

  public ClusterOptionsLoader(Map<String, String> environment, Properties properties) {
    Settings variables = Settings.of(environment);
    variables.names(VARIABLE).forEach(name -> settings.putIfAbsent(optionOf(name), new Setting(name, variables)));
    Settings given = Settings.of(properties);
    given.names(PROPERTY).forEach(name -> settings.put(name.substring(PROPERTY.length()), new Setting(name, given)));
    allNames = Stream.concat(variables.names("").stream(), given.names("").stream()).toList();
    // an empty setting conflicts only with the sources that it would override
    variables.emptyNames(VARIABLE).stream().filter(name -> !settings.containsKey(optionOf(name)))
      .forEach(name -> empty.add(new EmptySettingWarning(name, optionOf(name), Optional.empty())));
    for (String name : given.emptyNames(PROPERTY)) {
      String option = name.substring(PROPERTY.length());
      Optional<Setting> used = Optional.ofNullable(settings.get(option));
      if (used.isEmpty() || used.get().settingsOfSource() == variables) {
        empty.add(new EmptySettingWarning(name, option, used.map(Setting::source)));
      }
    }
  }

  private static String optionOf(String variable) {
    String words = variable.substring(VARIABLE.length()).toLowerCase(Locale.ROOT)
      .replaceFirst("^(shared_data|security_ssl|security)_", "$1.").replace("security_ssl.", "security.ssl.");
    return WORD.matcher(words).replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
  }

  /** The names of the properties and variables that are set. */
  public List<String> sources() {
    return settings.values().stream().map(Setting::source).toList();
  }

  /**
   * Reads and validates the options.
   *
   * @param warn receives a warning for each empty setting that conflicts with another source. It is called before
   *     validation, since the warning may explain why the options are rejected
   * @throws IllegalArgumentException if an option is invalid; the message names the option and all sources
   */
  public RaftClusterOptions read(ClassLoader loader, Consumer<String> warn) {
    String file = Optional.ofNullable(settings.get(FILE)).map(Setting::text).orElse("");
    Map<String, Setting> single = new LinkedHashMap<>(settings);
    single.remove(FILE);
    try (InputStream in = file.isEmpty() ? loader.getResourceAsStream(RESOURCE) : Files.newInputStream(Path.of(file))) {
      JsonObject json = in == null ? new JsonObject()
        : WrittenJson.ofFile(file.isEmpty() ? RESOURCE : file, in.readAllBytes());
      JsonObject defaults = new RaftClusterOptions().toJson();
      empty.forEach(setting -> setting.warning(file.isEmpty() ? RESOURCE : file, json, defaults).ifPresent(warn));
      single.forEach((name, setting) -> put(json, defaults, name, setting.text()));
      boolean open = !(json.getValue("security") instanceof JsonObject security)
        || Set.of("insecure").containsAll(security.fieldNames());
      Stream.concat(unset("", json, defaults), Stream.of(FILE).filter(name -> file.isEmpty()))
        .forEach(option -> rejectMisspelt(option, open));
      return new RaftClusterOptions(json).validate();
    } catch (IOException | RuntimeException e) {
      List<String> places = Stream.concat(Stream.of(file.isEmpty() ? RESOURCE : file),
        single.values().stream().map(Setting::source)).toList();
      throw new IllegalArgumentException("the options in " + String.join(", ", places) + " cannot be used: "
        + (e instanceof IOException ? e : e.getMessage()), e);
    }
  }

  private static Stream<String> unset(String path, JsonObject json, JsonObject defaults) {
    return defaults.fieldNames().stream().flatMap(name -> defaults.getValue(name) instanceof JsonObject inner
      ? unset(path + name + ".", json.getValue(name) instanceof JsonObject part ? part : new JsonObject(), inner)
      : Stream.of(path + name).filter(option -> !json.containsKey(name)));
  }

  /**
   * Rejects a variable or property that would set this option, except that its prefix is misspelt. A prefix with a
   * digit is assumed to belong to the application. The prefix 'rafty' without the word 'cluster' may belong to the
   * application too, so it is rejected only if the setting would have secured an unprotected port.
   */
  private void rejectMisspelt(String option, boolean open) {
    String end = normalize(option);
    for (String name : allNames) {
      String whole = normalize(name);
      String prefix = whole.endsWith(end) ? whole.substring(0, whole.length() - end.length()) : "";
      if ((Settings.nearly(prefix, normalize(PROPERTY)) && prefix.chars().noneMatch(Character::isDigit))
        || (open && prefix.equals("rafty") && option.startsWith("security."))) {
        throw new IllegalArgumentException("unknown setting " + name + ": to set '" + option + "', use an environment"
          + " variable with the prefix " + VARIABLE + ", or a system property with the prefix " + PROPERTY);
      }
    }
  }

  private static String normalize(String name) {
    return name.toLowerCase(Locale.ROOT).replace("_", "").replace(".", "").replace("-", "");
  }

  private static void put(JsonObject json, JsonObject defaults, String name, String text) {
    String[] levels = name.split("\\.", 2);
    if (levels.length == 2 && defaults.getValue(levels[0]) instanceof JsonObject inner) {
      JsonObject part = json.getValue(levels[0]) instanceof JsonObject given ? given : new JsonObject();
      put(part, inner, levels[1], text);
      json.put(levels[0], part);
    } else {
      json.put(name, typed(text, defaults.getValue(name)));
    }
  }

  /**
   * Converts text to the type of the option's default value. Text that does not fit that type is returned unchanged: it
   * is either a duration or a size, or validation rejects it later.
   */
  private static Object typed(String text, @Nullable Object defaultValue) {
    return switch (defaultValue) {
      case JsonArray _ -> new JsonArray(Settings.list(text));
      case Boolean _ when text.matches("(?i)true|false") -> Boolean.valueOf(text);
      case Number _ when text.matches("-?\\d{1,18}(\\.0)?") -> Long.valueOf(text.replace(".0", ""));
      case Number _ when text.matches("\\d+\\.(?!000$)\\d+") -> Double.valueOf(text);
      case null, default -> text;
    };
  }
}
