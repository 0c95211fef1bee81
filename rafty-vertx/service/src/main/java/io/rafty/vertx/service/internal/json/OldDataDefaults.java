package io.rafty.vertx.service.internal.json;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tracks the defaults on which the data of one server depends. That is the case for each field that a schema in the
 * server's snapshot or log has lacked, because a snapshot contains every field of its schema.
 */
public final class OldDataDefaults {

  /** The fields that the data has lacked, each with the reason, if any, why this code cannot fill it in. */
  private final Map<DeclaredField, Optional<String>> missing = new LinkedHashMap<>();
  /** The first recorded default of each of those fields. It is the value that the cluster has given to the old data. */
  private final Map<DeclaredField, String> recorded = new LinkedHashMap<>();

  /**
   * Called for each schema in the order of the log.
   *
   * @param isReached false while the version of that schema is not reached, so that its code may still be rolled back
   */
  public void observe(SchemaComparison comparison, boolean isReached) {
    comparison.addedFields().forEach(missing::putIfAbsent);
    comparison.recordedDefaults().forEach((field, json) -> {
      if (isReached && missing.containsKey(field)) {
        recorded.putIfAbsent(field, json);
      }
    });
  }

  /** Describes a field whose default in this code is not the value that the cluster has given to the old data. */
  public Optional<String> changedDefault() {
    return recorded.entrySet().stream().flatMap(each -> {
      DefaultValue now = each.getKey().ifMissing();
      ObjectSerializer.Part part = each.getKey().part;
      boolean differs = now.varies() || now.differsFrom(each.getValue(), part.serializer());
      return !differs ? Stream.empty() : Stream.of("the default of " + part.label() + " was " + each.getValue()
        + " when it was recorded, but " + now.json().map(json -> "is now " + json).orElse("is no longer constant")
        + ", and the data of this server may contain records without that field");
    }).findFirst();
  }

  /** The reasons why this code cannot, or may not, give the old data a reliable value for a field. */
  public List<String> problems() {
    return missing.entrySet().stream().flatMap(each -> each.getValue().or(() -> unchecked(each.getKey())).stream())
      .distinct().toList();
  }

  private static Optional<String> unchecked(DeclaredField field) {
    return field.ifMissing().isEvaluated() ? Optional.empty() : Optional.of("the default of the new field "
      + field.part.label() + " cannot be checked, because a constructor rejects made-up values. Older data gets that"
      + " default, so it must be a constant without filled collections, and must never change");
  }
}
