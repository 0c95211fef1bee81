package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import io.rafty.vertx.Printable;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a set or map in a request, an event or a timer if reading it would lose an element. Such collections are read
 * as trees, which merge elements for which {@code compareTo} returns 0.
 */
final class MergedElements {

  private static final String FAULT = " has different elements or keys for which compareTo returns 0";
  private static final String ADVICE = "use a List, or let compareTo compare all fields";

  private MergedElements() {
  }

  /**
   * Rejects a request if sorting a collection for writing has merged elements. The arguments are the sizes of the
   * collection before and after sorting.
   */
  static void checkWritten(int given, int sorted, JsonGenerator out, TypeSerializer.Rules rules) {
    if (sorted < given && rules.strict()) {
      throw inRequest(out.getOutputContext());
    }
  }

  /** Throws if the collection has kept fewer elements than were read, and the rules forbid such a loss. */
  static void checkRead(int read, int kept, JsonParser in, TypeSerializer.Rules rules) {
    if (kept < read && rules.hooks().rejectsLoss()) {
      throw new RereadException("reading the field '" + field(in.getParsingContext()) + "' would merge two of its"
        + " elements or keys: " + ADVICE);
    }
  }

  /**
   * Called if a set already had an element that compares as equal to {@code added}. A new request may repeat an
   * element, but must not contain two different elements that compare as equal.
   */
  static void checkRepeated(TypeSerializer serializer, Set<Object> set, @Nullable Object added, JsonParser in,
                            TypeSerializer.Rules rules) {
    checkRead(set.size() + 1, set.size(), in, rules);
    if (rules.input() != null && added != null && set instanceof NavigableSet<Object> tree
      && !KeyOrder.isSameKey(serializer, Objects.requireNonNull(tree.floor(added)), added)) {
      throw inRequest(in.getParsingContext().inArray() ? in.getParsingContext().getParent() : in.getParsingContext());
    }
  }

  private static InvalidInputException inRequest(JsonStreamContext position) {
    return new InvalidInputException(InvalidInputException.Kind.UNSAFE, StrictRequestValidator.path(position) + FAULT,
      ADVICE);
  }

  /**
   * Returns the innermost field name at a position. The whole path is not used, because it could expose further map
   * keys, which are application data.
   */
  private static String field(JsonStreamContext position) {
    JsonStreamContext named = position;
    while (!named.inRoot() && !named.hasCurrentName()) {
      named = named.getParent();
    }
    return named.inRoot() ? "" : Printable.prefix(named.getCurrentName(), 100);
  }
}
