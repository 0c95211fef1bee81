package io.rafty.vertx.service.internal.json;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The {@link Schema} of this server's code, with the details that a comparison needs but that are not stored. */
public final class DeclaredSchema {

  private record Position(int type, int member) {
  }

  private final List<Schema.Node> types = new ArrayList<>();
  private final IdentityHashMap<TypeSerializer, Integer> indexes = new IdentityHashMap<>();
  private final Map<String, Integer> scalars = new HashMap<>();
  private final Map<Position, String> labels = new HashMap<>();
  private final Map<Integer, String> recordNames = new HashMap<>();
  private final Map<Position, DeclaredField> fields = new LinkedHashMap<>();
  /** The sets and maps whose keys are {@code Comparable}. */
  private final Set<Integer> naturallyOrdered = new HashSet<>();
  private final Schema schema;

  /** Describes a state and its events by their serializers. The serializers must not come from a {@code StateStore}. */
  public DeclaredSchema(int version, TypeSerializer state, TypeSerializer events) {
    int stateIndex = add(state);
    int eventIndex = add(events);
    this.schema = new Schema(version, stateIndex, eventIndex, List.copyOf(types));
  }

  public Schema schema() {
    return schema;
  }

  /** Returns the name of a type's member for use in messages; empty if the member is a type argument. */
  Optional<String> label(int type, int member) {
    return Optional.ofNullable(labels.get(new Position(type, member)));
  }

  /** Returns the name of a record's class; empty for any other type. */
  Optional<String> recordName(int type) {
    return Optional.ofNullable(recordNames.get(type));
  }

  /** Returns a member of a record; empty for a member of any other type. */
  Optional<DeclaredField> field(int type, int member) {
    return Optional.ofNullable(fields.get(new Position(type, member)));
  }

  /** The facts of all fields. Evaluating their defaults runs the constructors of Kotlin classes. */
  public List<FieldFacts> fieldFacts(boolean withDefaults) {
    return fields.values().stream().map(field -> field.facts(withDefaults)).toList();
  }

  boolean hasComparableKeys(int type) {
    return naturallyOrdered.contains(type);
  }

  private int add(TypeSerializer serializer) {
    if (serializer instanceof ScalarSerializer scalar) {
      return addScalar(scalar.isCustom() ? Schema.CODEC : scalar.type().getSimpleName());
    } else if (serializer instanceof VertxJsonSerializer json) {
      return addScalar(json.isArray() ? Schema.JSON_ARRAY : Schema.JSON_OBJECT);
    } else if (indexes.containsKey(serializer)) {
      return indexes.get(serializer);
    }
    int index = types.size();
    List<Schema.Member> members = new ArrayList<>();
    // the members are added afterwards, because they may refer to this type
    types.add(new Schema.Node(kindOf(serializer), members));
    indexes.put(serializer, index);
    switch (serializer) {
      case ObjectSerializer record -> {
        recordNames.put(index, record.type().getSimpleName());
        record.parts().forEach(part -> addMember(index, part.label(), part.storedName(), part.since(), add(part)));
        for (int i = 0; i < members.size(); i++) {
          fields.put(new Position(index, i), new DeclaredField(index, i, record));
        }
      }
      case PolymorphicSerializer sealed -> sealed.kinds().forEach(kind ->
        addMember(index, kind.type().getSimpleName(), kind.names().stored(), kind.since(), add(kind.serializer())));
      case EnumSerializer constants -> constants.constants().forEach(each -> {
        Enum<?> constant = (Enum<?>) each.value();
        addMember(index, constant.getDeclaringClass().getSimpleName() + "." + constant.name(), each.names().stored(),
          each.since(), Schema.NO_TYPE);
      });
      default -> serializer.children().forEach(argument -> members.add(new Schema.Member("", 0, add(argument))));
    }
    KeyOrder order = serializer instanceof SetSerializer set ? set.order()
      : serializer instanceof MapSerializer map ? map.order() : null;
    if (order != null && order.comparator() == null) {
      naturallyOrdered.add(index);
    }
    return index;
  }

  private int add(ObjectSerializer.Part field) {
    return field.primitiveName().map(this::addScalar).orElseGet(() -> add(field.serializer()));
  }

  private int addScalar(String kind) {
    return scalars.computeIfAbsent(kind, first -> {
      types.add(new Schema.Node(kind, List.of()));
      return types.size() - 1;
    });
  }

  private void addMember(int owner, String label, String name, int since, int type) {
    List<Schema.Member> members = types.get(owner).members();
    labels.put(new Position(owner, members.size()), label);
    members.add(new Schema.Member(name, since, type));
  }

  private static String kindOf(TypeSerializer serializer) {
    if (serializer instanceof ListSerializer list) {
      return list.empty() instanceof List ? Schema.LIST : Schema.DEQUE;
    }
    return serializer instanceof ObjectSerializer ? Schema.RECORD : serializer instanceof PolymorphicSerializer
      ? Schema.SEALED
      : serializer instanceof EnumSerializer ? Schema.ENUM : serializer instanceof OptionalSerializer ? Schema.OPTIONAL
      : serializer instanceof SetSerializer ? Schema.SET : serializer instanceof MapSerializer ? Schema.MAP
        : Schema.CELL;
  }
}
