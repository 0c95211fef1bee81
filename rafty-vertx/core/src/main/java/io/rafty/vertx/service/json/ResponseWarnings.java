package io.rafty.vertx.service.json;

import io.rafty.vertx.service.json.ObjectSerializer.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the values that responses would show differently than their classes intend. */
public final class ResponseWarnings {

  private ResponseWarnings() {
  }

  /**
   * Returns the warnings about the type of a result, an event or a response.
   *
   * @param place describes a value of that type, such as "the result of Book"
   */
  public static List<String> of(String place, TypeSerializer type) {
    List<String> warnings = new ArrayList<>();
    for (ReachedObject reached : ReachedObject.within(place, type, ObjectSerializer::isHidden)) {
      KotlinStringForm form = reached.type().stringForm();
      if (form != null && !form.inResponses()) {
        warnings.add("responses show the private fields of the " + reached.type().type().getName() + " in "
          + reached.place() + ". For the usual string, add .kotlinTypesAsStrings() to the service, once its HTTP"
          + " clients accept strings. The stored data does not change");
      }
    }
    ReachedObject.fieldsWithin(type, ObjectSerializer::isHidden)
      .forEach(field -> ofField(field).ifPresent(warnings::add));
    return warnings;
  }

  private static Optional<String> ofField(Part field) {
    FieldMembers members = field.members();
    if (members.onFieldAndGetters()
      .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlinx.serialization.Transient"))) {
      return Optional.of(revealed(field, "the @Transient of kotlinx.serialization has no effect in a Service"));
    } else if (!members.layout().type().isRecord() && members.accessors().isEmpty() && !members.isOpenToJackson()) {
      return Optional.of(revealed(field, "it has no public accessor") + ". If the value is public, add an accessor");
    }
    return Optional.empty();
  }

  /** The text of a warning about a value that its class hides. It must never contain the value. */
  static String revealed(Part field, String how) {
    return "the routes of a service reveal the field " + field.fullName() + ", but " + how + ". To hide the field in"
      + " responses and in events for browsers, annotate it with @JsonProperty(access = WRITE_ONLY), which is"
      + " @field:JsonProperty in Kotlin";
  }
}
