package io.rafty.vertx.service.json;

import io.rafty.vertx.service.json.FieldMembers.Accessor;
import io.rafty.vertx.service.json.ObjectSerializer.Part;
import io.rafty.vertx.service.json.TypeSerializer.Rules;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Finds an accessor that masks its field, such as a {@code card()} that returns only the last digits. Responses contain
 * the field, so this class compares it with its accessors in the first responses. It may be used by several threads.
 * The counters are not synchronized, because a lost update only adds a comparison.
 */
public final class MaskDetector {

  /** The number of values of each field that are compared. Empty values do not count. */
  public static final int MAX_VALUES = 100;
  /** Only the objects that end within this many bytes of a response are decoded. */
  public static final int MAX_BYTES = 64 << 10;
  /** The search ends when it has decoded this many bytes, even if some field has always been absent or empty. */
  public static final int MAX_TOTAL_BYTES = 4 << 20;
  /** A larger collection counts as a copy if it has the right size, because the comparison encodes each element. */
  private static final int MAX_ELEMENTS = 1000;
  private static final Rules SORTED = new Rules(Integer.MAX_VALUE, TypeSerializer.Use.STATE);

  private final TypeSerializer type;
  private final Set<Part> shown;
  private int remainingBytes = MAX_TOTAL_BYTES;

  /** Creates a detector for the type of a result or an event. */
  public MaskDetector(TypeSerializer type) {
    this.type = type;
    this.shown = ReachedObject.fieldsWithin(type, ObjectSerializer::isHidden).stream()
      .filter(field -> !field.members().accessors().isEmpty()).collect(Collectors.toUnmodifiableSet());
  }

  /** Compares the fields in a response, which is given as its stored JSON, and returns the warnings. */
  public List<String> inspect(Buffer stored) {
    if (remainingBytes <= 0 || shown.stream().allMatch(field -> field.comparedValues >= MAX_VALUES)) {
      remainingBytes = 0;
      return List.of();
    }
    List<String> warnings = new ArrayList<>();
    Rules comparing = Rules.LENIENT.with(new ValueHooks() {
      @Override
      public Object constructed(ObjectSerializer owner, @Nullable Object[] values, Object created) {
        owner.parts().stream().filter(shown::contains).forEach(field -> compare(field, created, warnings::add));
        return created;
      }
    });
    byte[] start = stored.getBytes(0, Math.min(stored.length(), MAX_BYTES));
    remainingBytes -= start.length;
    try {
      Json.read(List.of(start), in -> Json.next(in, type, comparing));
    } catch (Throwable ignored) {
      // the JSON was cut off, or a constructor or a codec rejects it. The objects before that point have been compared
    }
    return warnings;
  }

  /** Compares a field of an object with its accessors, unless enough values of that field have been compared. */
  public static void compare(Part field, Object owner, Consumer<String> warnings) {
    Object value = field.comparedValues >= MAX_VALUES ? null : field.get(owner);
    if (value == null || isEmpty(field.serializer(), value)) {
      return;
    }
    field.comparedValues++;
    for (Accessor accessor : field.members().accessors()) {
      if (!returnsCopy(accessor, owner, field.serializer(), value)) {
        field.comparedValues = MAX_VALUES;
        warnings.accept(ResponseWarnings.revealed(field, "its accessor " + accessor.name() + "() does not return"
          + " that value") + ". To respond with the accessor's value, put that value into a field");
        return;
      }
    }
  }

  /** An empty value reveals nothing, and an accessor may replace it by a default. */
  private static boolean isEmpty(TypeSerializer type, Object value) {
    return value instanceof Map<?, ?> map ? map.isEmpty() : ObjectSerializer.isSame(value, type.empty());
  }

  private static boolean returnsCopy(Accessor accessor, Object owner, TypeSerializer type, Object value) {
    try {
      return isCopy(type, value, accessor.call(owner));
    } catch (Throwable thrown) {
      // the accessor refuses to reveal the value, or returns another type. The message might contain the value
      return false;
    }
  }

  /** True if the accessor has returned the content of the field, perhaps in another wrapper or collection. */
  private static boolean isCopy(TypeSerializer type, @Nullable Object value, @Nullable Object returned) {
    if (value == null || Objects.deepEquals(value, returned)) {
      return true;
    } else if (isWrapper(value) || isWrapper(returned)) {
      return isCopy(isWrapper(value) ? contentOf(type) : type, unwrapped(value), unwrapped(returned));
    } else if (returned == null) {
      return false;
    } else if (value instanceof Collection<?> elements) {
      List<?> others = streamOf(returned).limit(elements.size() + 1L).toList();
      return elements.size() == others.size()
        && (others.size() > MAX_ELEMENTS || texts(contentOf(type), elements).equals(texts(contentOf(type), others)));
    }
    return (type instanceof StringFormSerializer form && form.text(value, SORTED).equals(returned.toString()))
      || Json.encodeText(type, value, SORTED).equals(Json.encodeText(type, returned, SORTED));
  }

  private static Stream<?> streamOf(Object elements) {
    return elements instanceof Stream<?> stream ? stream : elements instanceof Object[] array ? Stream.of(array)
      : StreamSupport.stream(((Iterable<?>) elements).spliterator(), false);
  }

  /** True for an {@code Optional} or a cell. */
  private static boolean isWrapper(@Nullable Object value) {
    return value instanceof Optional || value instanceof Supplier;
  }

  private static @Nullable Object unwrapped(@Nullable Object value) {
    return value instanceof Optional<?> optional ? optional.orElse(null)
      : value instanceof Supplier<?> cell ? cell.get() : value;
  }

  /** A {@link RuntimeTypeSerializer} has no children, and writes any content itself. */
  private static TypeSerializer contentOf(TypeSerializer type) {
    return type.children().isEmpty() ? type : type.children().get(0);
  }

  private static List<String> texts(TypeSerializer element, Collection<?> elements) {
    return elements.stream().map(each -> Json.encodeText(element, each, SORTED)).sorted().toList();
  }
}
