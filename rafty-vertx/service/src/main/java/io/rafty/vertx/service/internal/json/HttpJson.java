package io.rafty.vertx.service.internal.json;

import io.rafty.vertx.service.internal.json.ObjectSerializer.Part;
import io.rafty.vertx.service.internal.json.TypeSerializer.Rules;
import io.vertx.core.buffer.Buffer;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts the stored JSON of a command's result or an event to the JSON of an HTTP response. The value is decoded,
 * because only its accessors know what may be shown. That drops the fields which a newer leader has added.
 */
public final class HttpJson implements ValueHooks {

  private final boolean isResult;
  /** The stored fields of each object whose constructor has changed them. Null until there is such an object. */
  private @Nullable Map<Object, @Nullable Object[]> changed;

  private HttpJson(boolean isResult) {
    this.isResult = isResult;
  }

  /** Converts a result or an event. The exceptions of constructors, codecs and accessors pass. */
  public static Buffer convert(TypeSerializer serializer, Buffer stored, boolean isResult) {
    Rules rules = Rules.LENIENT.with(new HttpJson(isResult));
    return Json.encode(serializer, Json.decode(serializer, stored, rules), rules.in(TypeSerializer.View.HTTP));
  }

  @Override
  public boolean keepsAnyOrder() {
    return true;
  }

  @Override
  public Object constructed(ObjectSerializer type, @Nullable Object[] values, Object record) {
    for (Part part : type.parts()) {
      if (isResult && !Objects.equals(values[part.index()], part.get(record))) {
        changed = changed == null ? new IdentityHashMap<>() : changed;
        changed.put(record, values);
      }
    }
    return record;
  }

  /**
   * The constructor of a result has already run on the leader, so it must not add a fee a second time. An event with
   * such a constructor cannot be emitted. If an event changes, its class has changed since, perhaps to mask a value.
   */
  @Override
  public @Nullable Object shown(Part part, Object owner, @Nullable Object value) {
    @Nullable Object[] stored = changed == null ? null : changed.get(owner);
    return stored == null || stored[part.index()] == null || !Objects.equals(value, part.get(owner)) ? value
      : stored[part.index()];
  }
}
