package io.rafty.vertx.tool.internal.folder;

import io.rafty.vertx.internal.session.DecodedCommandEntry;
import io.rafty.vertx.internal.util.JsonSyntaxCheck;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Writes a log entry in one line. JSON within it stays as it is, so that no number loses digits. */
final class LogEntryFormatter {

  private LogEntryFormatter() {
  }

  static String json(LogEntry entry) {
    return fields(entry).entrySet().stream().map(field -> "\"" + field.getKey() + "\":" + field.getValue())
      .collect(Collectors.joining(",", "{\"index\":" + entry.index() + ",", "}"));
  }

  static String line(LogEntry entry) {
    return fields(entry).entrySet().stream().map(field -> field.getKey() + "=" + field.getValue())
      .collect(Collectors.joining(" ", entry.index() + " ", ""));
  }

  /** Returns the fields of an entry by name, each encoded as JSON. */
  private static Map<String, String> fields(LogEntry entry) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("term", Long.toString(entry.term()));
    fields.put("type", Json.encode(entry.type().name()));
    Optional<DecodedCommandEntry> command = entry.type() == EntryType.COMMAND
      ? DecodedCommandEntry.of(entry.data()) : Optional.empty();
    if (command.isPresent()) {
      fields.put("clusterMillis", Long.toString(command.get().time()));
      if (!command.get().machine().isEmpty()) {
        fields.put("machine", Json.encode(command.get().machine()));
      }
      command.get().parts().forEach((name, bytes) -> put(fields, name, bytes));
    } else if (entry.data().length() > 0) {
      put(fields, entry.type() == EntryType.CONFIGURATION ? "configuration" : "data", entry.data());
    }
    return fields;
  }

  private static void put(Map<String, String> fields, String name, Buffer bytes) {
    String text = bytes.toString();
    if (!Buffer.buffer(text).equals(bytes)) {
      fields.put(name + "Base64", Json.encode(Base64.getEncoder().encodeToString(bytes.getBytes())));
    } else if (JsonSyntaxCheck.isValid(text)) {
      // keep the entry on one line: in valid JSON, these characters occur only as white space
      fields.put(name, text.replaceAll("[\\t\\n\\r]", " "));
    } else {
      fields.put(name + "Text", Json.encode(text));
    }
  }
}
