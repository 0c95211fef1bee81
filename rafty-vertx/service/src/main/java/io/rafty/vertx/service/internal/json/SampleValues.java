package io.rafty.vertx.service.internal.json;

import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes up two different sets of arguments for a constructor. Numbers are positive and texts are not blank, because
 * those are the most common checks in constructors.
 *
 * <p>To evaluate a Kotlin default, these texts are also passed to the application's codecs. Whatever a codec throws
 * does not fail the start of the server.
 */
final class SampleValues {

  /** Ends the recursion in a type that contains itself. */
  private static final int MAX_DEPTH = 4;
  /** A scalar type gets the first pair of texts that its parser accepts. */
  private static final List<List<String>> TEXTS = List.of(
    List.of("1", "2"), List.of("false", "true"), List.of("AQ==", "Ag=="), List.of("EUR", "USD"),
    List.of("2030-01-01T01:00:00Z", "2031-02-02T02:00:00Z"), List.of("2030-01-01T01:00", "2031-02-02T02:00"),
    List.of("2030-01-01", "2031-02-02"), List.of("2030-01", "2031-02"), List.of("--01-01", "--02-02"),
    List.of("01:00", "02:00"), List.of("01:00Z", "02:00Z"), List.of("+01:00", "+02:00"), List.of("P1D", "P2D"),
    List.of("0-0-0-0-1", "0-0-0-0-2"));

  private SampleValues() {
  }

  /** Returns a value for each field of a class. {@code sample} is 0 or 1. Throws if a nested constructor does. */
  static @Nullable Object[] ofFields(ObjectSerializer record, int sample) {
    return ofFields(record, sample, 0);
  }

  private static @Nullable Object[] ofFields(ObjectSerializer record, int sample, int depth) {
    @Nullable Object[] values = new Object[record.parts().size()];
    Arrays.setAll(values, i -> of(record.parts().get(i).serializer(), sample, depth));
    return values;
  }

  private static @Nullable Object of(TypeSerializer serializer, int sample, int depth) {
    return switch (serializer) {
      case ScalarSerializer scalar ->
        TEXTS.stream().flatMap(texts -> parse(scalar, texts.get(sample)).stream()).findFirst().orElse(null);
      case EnumSerializer constants when !constants.constants().isEmpty() ->
        constants.constants().get(sample % constants.constants().size()).value();
      case ObjectSerializer record when depth < MAX_DEPTH -> record.create(ofFields(record, sample, depth + 1));
      case PolymorphicSerializer sealed when !sealed.children().isEmpty() ->
        of(sealed.children().getFirst(), sample, depth);
      default -> serializer.empty();
    };
  }

  private static Optional<Object> parse(ScalarSerializer scalar, String text) {
    return ExceptionSafeCalls.value(() -> Optional.of(scalar.parser().apply(text)), Optional.empty());
  }
}
