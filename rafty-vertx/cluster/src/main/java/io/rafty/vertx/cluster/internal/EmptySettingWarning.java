package io.rafty.vertx.cluster.internal;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A variable or property that is empty, and so counts as not set. The user may have meant to switch the option off, or
 * a script may have lost the value. The warning covers both cases, and never shows a value.
 *
 * @param source the name of the variable or property
 * @param option the name of its option, with dots between the levels
 * @param variable for an empty property, the variable that sets the same option
 */
record EmptySettingWarning(String source, String option, Optional<String> variable) {

  /** Returns the warning, or empty if neither the variable nor the file gives the option a value. */
  Optional<String> warning(String file, JsonObject contents, JsonObject defaults) {
    Object defaultValue = valueIn(defaults, option);
    Object inFile = valueIn(contents, option);
    // compared as text, because the same number may be an Integer or a Long
    boolean setInFile = !isUnset(inFile) && !String.valueOf(inFile).equals(String.valueOf(defaultValue));
    if (variable.isEmpty() && !setInFile) {
      return Optional.empty();
    }
    List<String> steps = new ArrayList<>();
    variable.ifPresent(name -> steps.add("without " + name));
    if (setInFile) {
      // advise a copy, since other nodes may need the file unchanged
      steps.add("with -D" + ClusterOptionsLoader.PROPERTY + ClusterOptionsLoader.FILE
        + " naming a copy of file '" + file
        + "' that lacks the option");
    }
    return Optional.of(source + " is empty, so it counts as not set, and option '" + option + "' keeps its value from "
      + variable.orElse("file '" + file + "'") + ". If that is right, remove " + source + ". If you mean to "
      + (isUnset(defaultValue) ? "switch the option off" : "use the default")
      + risk() + ", start the node " + String.join(", and ", steps) + ".");
  }

  private String risk() {
    return switch (option) {
      case "dataFolder" -> " on all nodes, which then start without the stored shared data";
      case "dns", "peers", "clusterName" -> ", which may let the node form a separate cluster";
      default -> option.startsWith("security.") || option.equals("host") || option.equals(ClusterOptionsLoader.FILE)
        ? ", which may leave the node unprotected" : "";
    };
  }

  private static boolean isUnset(@Nullable Object value) {
    return value == null || value.equals("") || (value instanceof JsonArray list && list.isEmpty());
  }

  private static @Nullable Object valueIn(JsonObject json, String name) {
    String[] levels = name.split("\\.", 2);
    if (levels.length == 1) {
      return json.getValue(name);
    }
    return json.getValue(levels[0]) instanceof JsonObject inner ? valueIn(inner, levels[1]) : null;
  }
}
