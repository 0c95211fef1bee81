package io.rafty.vertx.service.json;

import io.rafty.vertx.service.json.ObjectSerializer.Part;
import io.rafty.vertx.service.json.TypeSerializer.Rules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * A class with fields that can occur within a request or a response.
 *
 * @param place the field that contains it, or a description of the whole request or response
 * @param fields those of its fields that are not left out. The fields of Kotlin's own types and of value classes are
 *     always left out, because such a class stands for a single value
 */
record ReachedObject(String place, ObjectSerializer type, List<Part> fields) {

  /** Finds the classes within a type, without descending into the fields that HTTP bodies leave out. */
  static List<ReachedObject> within(String place, TypeSerializer root, BiPredicate<Part, Rules> isLeftOut) {
    Search search = new Search(isLeftOut, new HashSet<>(), new ArrayList<>());
    search.visit(place, root, Rules.LENIENT.in(TypeSerializer.View.HTTP));
    return search.found;
  }

  /** Like {@link #within}, but returns each field once. */
  static List<Part> fieldsWithin(TypeSerializer root, BiPredicate<Part, Rules> isLeftOut) {
    return within("", root, isLeftOut).stream().flatMap(each -> each.fields.stream()).distinct().toList();
  }

  /** The fields that the search was told to leave out. */
  List<Part> leftOut() {
    return type.isSingleValue() ? List.of() : type.parts().stream().filter(field -> !fields.contains(field)).toList();
  }

  /** The rules are part of a visit, because a field may hide properties of its value that other fields show. */
  private record Visit(Part field, Rules rules) {
  }

  private record Search(BiPredicate<Part, Rules> isLeftOut, Set<Visit> visited, List<ReachedObject> found) {

    void visit(String place, TypeSerializer serializer, Rules rules) {
      if (!(serializer instanceof ObjectSerializer object)) {
        serializer.children().forEach(child -> visit(place, child, rules));
        return;
      }
      List<Part> fields = object.parts().stream().filter(field -> !isLeftOut.test(field, rules)).toList();
      found.add(new ReachedObject(place, object, object.isSingleValue() ? List.of() : fields));
      for (Part field : fields) {
        if (visited.add(new Visit(field, rules))) {
          visit(object.isSingleValue() ? place : field.fullName(), field.serializer(),
            field.names().within().applyTo(rules));
        }
      }
    }
  }
}
