package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonParser;
import java.util.List;

/** The constants of an enum, which are written as their names. */
final class EnumSerializer implements StringFormSerializer {

  /** An enum constant, with its JSON names and the service version in which it was added. */
  record Constant(Object value, JsonNames names, int since) {
  }

  private final Class<?> type;
  private final List<Constant> constants;
  private final JsonNames.Index<Constant> index = new JsonNames.Index<>();

  /** The constants must be in declaration order. */
  EnumSerializer(Class<?> type, List<Constant> constants) {
    this.type = type;
    this.constants = constants;
    constants.forEach(constant -> index.add(constant.names, constant).ifPresent(other -> {
      throw new IllegalArgumentException(other.value + " and " + constant.value + " of " + type.getName()
        + " have the same name in JSON: change the annotation");
    }));
  }

  Class<?> type() {
    return type;
  }

  List<Constant> constants() {
    return constants;
  }

  @Override
  public String text(Object value, Rules rules) {
    Constant constant = constants.get(((Enum<?>) value).ordinal());
    if (constant.since > rules.version()) {
      throw new UnknownJsonNameException(constant.names.stored(), constant.since, rules.version());
    }
    return constant.names.in(rules);
  }

  @Override
  public Object parse(String text, JsonParser in, Rules rules) {
    Constant constant = index.find(text, rules);
    if (constant == null && rules.view() == View.HTTP) {
      throw TypeSerializer.wrong(in, "one of " + index.httpNames());
    } else if (constant == null || constant.since > rules.version()) {
      throw new UnknownJsonNameException(text, constant == null ? 0 : constant.since, rules.version());
    }
    return constant.value;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // constants are unique
  public boolean isUnchangedByJson(Object value, int version) {
    Constant constant = constants.get(((Enum<?>) value).ordinal());
    return constant.value == value && constant.since <= version;
  }

  @Override
  public int compare(Object one, Object other) {
    return Integer.compare(((Enum<?>) one).ordinal(), ((Enum<?>) other).ordinal());
  }

  @Override
  public boolean differsInHttp() {
    return constants.stream().anyMatch(constant -> constant.names.differInHttp());
  }
}
