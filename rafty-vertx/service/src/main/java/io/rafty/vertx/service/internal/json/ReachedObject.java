package io.rafty.vertx.service.internal.json;

import io.rafty.vertx.service.internal.json.ObjectSerializer.Part;
import io.rafty.vertx.service.internal.json.TypeSerializer.Rules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * A record, another class with fields, or an enum that can occur within a request or a state.
 *
 * @param fields those of its fields that are not left out
 * @param leftOut the fields that the search was told to leave out. Both lists are empty for a class that stands for a
 *     single value, such as a value class
 */
record ReachedObject(Class<?> type, List<Part> fields, List<Part> leftOut) {

  /** Finds the classes within a type, without descending into the fields that HTTP bodies leave out. */
  static List<ReachedObject> within(TypeSerializer root, BiPredicate<Part, Rules> isLeftOut) {
    Search search = new Search(isLeftOut, new HashSet<>(), new ArrayList<>());
    search.visit(root, Rules.LENIENT.in(TypeSerializer.View.HTTP));
    return search.found;
  }

  /** Returns each field within a type once. */
  static List<Part> fieldsWithin(TypeSerializer root) {
    return within(root, (field, rules) -> false).stream().flatMap(each -> each.fields.stream()).distinct().toList();
  }

  /** The rules are part of a visit, because a field may hide properties of its value that other fields show. */
  record Visit(Part field, Rules rules) {
  }

  private record Search(BiPredicate<Part, Rules> isLeftOut, Set<Visit> visited, List<ReachedObject> found) {

    void visit(TypeSerializer serializer, Rules rules) {
      if (serializer instanceof EnumSerializer constants) {
        found.add(new ReachedObject(constants.type(), List.of(), List.of()));
      }
      if (!(serializer instanceof ObjectSerializer object)) {
        serializer.children().forEach(child -> visit(child, rules));
        return;
      }
      List<Part> fields = object.parts().stream().filter(field -> !isLeftOut.test(field, rules)).toList();
      List<Part> leftOut = object.parts().stream().filter(field -> !fields.contains(field)).toList();
      found.add(object.isSingleValue() ? new ReachedObject(object.type(), List.of(), List.of())
        : new ReachedObject(object.type(), fields, leftOut));
      for (Part field : fields) {
        if (visited.add(new Visit(field, rules))) {
          visit(field.serializer(), field.names().within().applyTo(rules));
        }
      }
    }
  }
}
