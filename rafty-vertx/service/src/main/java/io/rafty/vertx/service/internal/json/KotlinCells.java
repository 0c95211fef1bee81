package io.rafty.vertx.service.internal.json;

import io.rafty.vertx.service.internal.json.ObjectSerializer.Part;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the cells of a Kotlin state whose initial value contradicts their nullability. */
public final class KotlinCells {

  private KotlinCells() {
  }

  /**
   * Checks the cells that the library creates: those of a new state, and those that {@code @Since} adds to old data. A
   * handler gives each other cell its initial value.
   */
  public static List<String> contradictions(TypeSerializer state, Predicate<TypeSerializer> isCell) {
    Stream<Part> added = ReachedObject.fieldsWithin(state).stream().filter(field -> field.since() > 0);
    return Stream.concat(fieldsOfNewState(state), added).distinct().filter(field -> isCell.test(field.serializer()))
      .flatMap(cell -> ofCell(cell).stream()).toList();
  }

  private static Stream<Part> fieldsOfNewState(TypeSerializer type) {
    return !(type instanceof ObjectSerializer object) ? Stream.empty() : object.parts().stream()
      .flatMap(field -> Stream.concat(Stream.of(field), fieldsOfNewState(field.serializer())));
  }

  /**
   * The advice never changes the initial value of an existing cell. Servers with a snapshot would keep the old value,
   * and the other servers would get the new value.
   */
  private static Optional<String> ofCell(Part cell) {
    TypeSerializer content = cell.serializer().children().get(0);
    if (cell.hasDefault() || content instanceof OptionalSerializer) {
      return Optional.empty();
    }
    Object initial = content.empty();
    if (initial != null && cell.nullability().startsWith("" + FieldFacts.NOT_NULL + FieldFacts.NULLABLE)) {
      return Optional.of("the cell " + cell.fullName() + " has a nullable type, but starts as "
        + Json.encodeText(content, initial, TypeSerializer.Rules.LENIENT) + " instead of null. Declare that"
        + " value as its default, with Cell.of. In a service that has data, never change the initial value, but add a"
        + " new Cell<Optional<T>>, which starts without a value");
    } else if (initial == null && cell.nullability().startsWith("" + FieldFacts.NOT_NULL + FieldFacts.NOT_NULL)) {
      return Optional.of("the cell " + cell.fullName() + " starts as null, but its type is not nullable. Declare it as"
        + " Cell<T?> or Cell<Optional<T>>");
    }
    return Optional.empty();
  }
}
