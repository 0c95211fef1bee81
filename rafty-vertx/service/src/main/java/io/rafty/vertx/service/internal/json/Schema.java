package io.rafty.vertx.service.internal.json;

import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The types that a service stores. The log and each snapshot contain it as JSON, so its field names and the names of
 * the kinds are part of the stored format. It contains no class names, because stored values do not depend on them.
 *
 * @param version the version of the service
 * @param state   the index of the type of the state
 * @param events  the index of the type of the events
 */
public record Schema(int version, int state, int events, List<Node> types) {

  public static final String RECORD = "record";
  public static final String SEALED = "sealed";
  public static final String ENUM = "enum";
  public static final String CODEC = "codec";
  public static final String OPTIONAL = "Optional";
  public static final String SET = "Set";
  public static final String MAP = "Map";
  public static final String LIST = "List";
  public static final String DEQUE = "Deque";
  public static final String CELL = "Cell";
  public static final String JSON_OBJECT = "JsonObject";
  public static final String JSON_ARRAY = "JsonArray";
  /** The type index of a member that is an enum constant, since a constant has no type of its own. */
  static final int NO_TYPE = -1;

  private static final TypeSerializer SERIALIZER = TypeSerializers.withoutVersions(Schema.class);

  /**
   * One type.
   *
   * @param kind    a constant of this class, or the name of a built-in class or primitive type
   * @param members the fields, subtypes, constants or type arguments, in the order of their declaration
   */
  public record Node(String kind, List<Member> members) {
  }

  /**
   * A field, subtype, constant or type argument.
   *
   * @param name  the stored name; empty for a type argument
   * @param since the version in which it was added
   * @param type  the index of its type
   */
  public record Member(String name, int since, int type) {
  }

  /** Reads the result of {@link #toJson}. Fields that a later release has added are ignored. */
  public static Schema fromJson(String json) {
    return (Schema) Objects.requireNonNull(Json.decode(SERIALIZER, Buffer.buffer(json), TypeSerializer.Rules.LENIENT));
  }

  public String toJson() {
    return Json.encodeText(SERIALIZER, this, TypeSerializer.Rules.LENIENT);
  }

  /** The type as a developer would describe it. */
  String describe(int type) {
    Node node = types.get(type);
    return switch (node.kind) {
      case RECORD -> "a record";
      case SEALED -> "a sealed interface";
      case ENUM -> "an enum";
      case CODEC -> "a class with a ValueCodec";
      default -> node.members.isEmpty() ? node.kind : node.members.stream().map(each -> describe(each.type))
        .collect(Collectors.joining(", ", node.kind + "<", ">"));
    };
  }
}
