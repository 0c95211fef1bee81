package io.rafty.vertx.service.internal.json;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares the types of this server's code with the recorded types. A field, subtype or constant that the code lacks is
 * no conflict, because reading fails if the data contains it.
 */
public final class SchemaComparison {

  private static final Map<String, String> BOXED = Map.of("byte", "Byte", "short", "Short", "int", "Integer", "long",
    "Long", "float", "Float", "double", "Double", "char", "Character", "boolean", "Boolean");
  /** For each type, the wider types that can read all of its stored values, and that sort keys in the same order. */
  private static final Map<String, Set<String>> WIDER = Map.of(
    "Byte", Set.of("Short", "Integer", "Long", "BigInteger", "BigDecimal", "Float", "Double"),
    "Short", Set.of("Integer", "Long", "BigInteger", "BigDecimal", "Float", "Double"),
    "Integer", Set.of("Long", "BigInteger", "BigDecimal", "Double"),
    "Long", Set.of("BigInteger", "BigDecimal"),
    "BigInteger", Set.of("BigDecimal"),
    "Float", Set.of("Double"),
    "Character", Set.of("String"),
    "Deque", Set.of("List"));
  /** The wider types whose JSON for a value differs from the JSON that the narrower type has written. */
  private static final Set<String> REFORMATTING = Set.of("BigInteger", "BigDecimal", "Float", "Double");
  private static final Set<String> BYTES = Set.of("byte[]", "Buffer");
  private static final Set<String> COLLECTIONS =
    Set.of(Schema.MAP, Schema.SET, Schema.LIST, Schema.DEQUE, Schema.CELL);
  private static final String VOID = "Void";
  private static final String CHANGE_OF_TYPE =
    "To change its type, add a new field with @Since, and migrate the values";

  /** Where a type is used. */
  private enum Place {
    VALUE,
    /** In an event, which is decoded only for its readers. */
    EVENT,
    /** In a key that is ordered field by field. */
    KEY,
    /** In a key that has its own {@code compareTo}. */
    COMPARABLE_KEY;

    boolean isKey() {
      return this == KEY || this == COMPARABLE_KEY;
    }
  }

  private record Pair(int stored, int declared, Place place) {
  }

  /** The innermost field that contains the compared type, with the indexes of its stored type and its declared type. */
  private record Field(String label, int stored, int declared) {
  }

  private final Schema stored;
  private final DeclaredSchema code;
  private final Set<Pair> visited = new HashSet<>();
  private Optional<String> conflict = Optional.empty();
  private Optional<String> unversioned = Optional.empty();
  private boolean changesSnapshots;
  /** The recorded facts, by the index of their type and of their member. */
  private final Map<List<Integer>, FieldFacts> facts = new HashMap<>();
  private Optional<String> changedMeaning = Optional.empty();
  private final Map<DeclaredField, Optional<String>> addedFields = new LinkedHashMap<>();
  private final Map<DeclaredField, String> recordedDefaults = new LinkedHashMap<>();
  private final Map<String, String> removedFields = new LinkedHashMap<>();
  private final Set<String> lackedNames = new LinkedHashSet<>();

  /** Compares a schema. {@code storedFacts} is empty if the schema was recorded without facts. */
  public SchemaComparison(Schema stored, List<FieldFacts> storedFacts, DeclaredSchema code) {
    storedFacts.forEach(each -> facts.put(List.of(each.type(), each.member()), each));
    this.stored = stored;
    this.code = code;
    Schema declared = code.schema();
    compare(stored.state(), declared.state(), Place.VALUE, new Field("the state", stored.state(), declared.state()));
    if (!stored.types().get(stored.events()).kind().equals(VOID)
      && !declared.types().get(declared.events()).kind().equals(VOID)) {
      compare(stored.events(), declared.events(), Place.EVENT,
        new Field("the type of the events", stored.events(), declared.events()));
    }
  }

  /** Describes a type change that could make this code lose or misread stored values, and says how to fix it. */
  public Optional<String> conflict() {
    return conflict;
  }

  /** Describes a type change that lets this code write values that the code of the recorded schema cannot read. */
  public Optional<String> unversioned() {
    return unversioned;
  }

  /**
   * Describes why the code of the recorded schema could not restore all of its data from a snapshot written by this
   * code, even if the snapshot contains only data that the older code has written.
   */
  public Optional<String> snapshotChange() {
    return unversioned.filter(any -> changesSnapshots)
      .or(() -> removedFields.keySet().stream().findFirst().map(field -> "this code removes " + field));
  }

  /**
   * Describes a change that the types alone do not show, and says how to fix it: a Kotlin type that reinterprets or
   * narrows the stored values, or a new field for which older data has no reliable value.
   */
  public Optional<String> changedMeaning() {
    return changedMeaning.or(() -> addedFields.values().stream().flatMap(Optional::stream).findFirst());
  }

  /**
   * The recorded fields of the state that the code lacks, such as {@code Customer.street}, with the kinds of their
   * types. A removed record is followed by its collections.
   */
  public Map<String, String> removedFields() {
    return removedFields;
  }

  /** Describes each recorded field, subtype, constant and default that the code lacks. This evaluates defaults. */
  public List<String> lacked() {
    return Stream.concat(lackedNames.stream(), recordedDefaults.entrySet().stream()
      .filter(each -> each.getKey().ifMissing().differsFrom(each.getValue(), each.getKey().part.serializer()))
      .map(each -> "the earlier default of " + each.getKey().part.label())).toList();
  }

  /** The fields that the code has added to a recorded type, each with the reason, if any, why it must not. */
  Map<DeclaredField, Optional<String>> addedFields() {
    return addedFields;
  }

  /** The known defaults of the recorded fields that the code still has. */
  Map<DeclaredField, String> recordedDefaults() {
    return recordedDefaults;
  }

  private void compare(int storedType, int declaredType, Place place, Field field) {
    if (!visited.add(new Pair(storedType, declaredType, place))) {
      return;
    }
    Schema.Node before = stored.types().get(storedType);
    Schema.Node after = code.schema().types().get(declaredType);
    if (!before.kind().equals(after.kind()) && !(BYTES.contains(before.kind()) && BYTES.contains(after.kind()))) {
      if (after.kind().equals(Schema.OPTIONAL)) {
        unversioned(changedType(field));
        changesSnapshots |= place.isKey();
        compare(storedType, after.members().get(0).type(), place, field);
        return;
      } else if (!isWider(before.kind(), after.kind())) {
        conflict(place, changedType(field), CHANGE_OF_TYPE);
        return;
      }
      unversioned(changedType(field));
      String wider = boxed(after.kind());
      changesSnapshots |= place != Place.EVENT && REFORMATTING.contains(wider) && !wider.equals(boxed(before.kind()));
    }
    if (List.of(Schema.RECORD, Schema.SEALED, Schema.ENUM).contains(after.kind())) {
      compareMembers(storedType, declaredType, place, field);
      return;
    }
    boolean hasKeys = place == Place.VALUE && List.of(Schema.SET, Schema.MAP).contains(after.kind());
    for (int i = 0; i < after.members().size(); i++) {
      compare(before.members().get(i).type(), after.members().get(i).type(),
        i > 0 || !hasKeys ? place : code.hasComparableKeys(declaredType) ? Place.COMPARABLE_KEY : Place.KEY, field);
    }
  }

  /**
   * True if the type {@code after} can read every value of {@code before}. A primitive type cannot replace a class,
   * because a stored value may be null.
   */
  private static boolean isWider(String before, String after) {
    String from = boxed(before);
    String to = boxed(after);
    return (BOXED.containsKey(before) || !BOXED.containsKey(after))
      && (from.equals(to) || WIDER.getOrDefault(from, Set.of()).contains(to));
  }

  private static String boxed(String kind) {
    return BOXED.getOrDefault(kind, kind);
  }

  private void compareMembers(int storedType, int declaredType, Place place, Field field) {
    Schema.Node before = stored.types().get(storedType);
    Schema.Node after = code.schema().types().get(declaredType);
    List<String> storedNames = before.members().stream().map(Schema.Member::name).toList();
    List<String> kept = new ArrayList<>();
    for (int i = 0; i < after.members().size(); i++) {
      Schema.Member member = after.members().get(i);
      String label = code.label(declaredType, i).orElseThrow();
      int position = storedNames.indexOf(member.name());
      Optional<DeclaredField> declared = code.field(declaredType, i);
      if (member.since() > stored.version() || position < 0) {
        declared.ifPresent(added -> addedFields.merge(added, added.whyCannotBeAdded(place == Place.EVENT),
          (first, second) -> first.or(() -> second)));
      }
      if (member.since() > stored.version()) {
        // the member is newer than the recorded schema, so it is not compared, even if a removed field had the same
        // name
        continue;
      } else if (position < 0) {
        unversioned(label + " is new, but has no @Since with a version above " + stored.version());
        changesSnapshots |= place != Place.EVENT && after.kind().equals(Schema.RECORD);
        continue;
      }
      kept.add(member.name());
      int type = before.members().get(position).type();
      if (type != Schema.NO_TYPE) {
        compare(type, member.type(), place, new Field(label, type, member.type()));
      }
      FieldFacts recorded = facts.get(List.of(storedType, position));
      if (recorded != null && declared.isPresent()) {
        compareFacts(recorded, declared.get(), place, field);
      }
    }
    for (Schema.Member member : before.members()) {
      if (!kept.contains(member.name())) {
        Optional<String> label = code.recordName(declaredType).map(owner -> owner + "." + member.name());
        lackedNames.add(label.orElse(member.name() + " in " + field.label));
        label.filter(any -> place != Place.EVENT).ifPresent(name -> addRemoved(name, member.type(), new HashSet<>()));
      }
    }
    if (place.isKey()) {
      compareKeyLayout(after.kind(), storedNames, kept, place, field);
    }
  }

  /** {@code enclosing} has the removed records around this type, because a record may contain itself. */
  private void addRemoved(String label, int storedType, Set<Integer> enclosing) {
    Schema.Node type = stored.types().get(storedType);
    if (type.kind().equals(Schema.OPTIONAL)) {
      addRemoved(label, type.members().get(0).type(), enclosing);
    } else if (enclosing.isEmpty() || COLLECTIONS.contains(type.kind())) {
      removedFields.put(label, type.kind());
    }
    if (type.kind().equals(Schema.RECORD) && enclosing.add(storedType)) {
      type.members().forEach(member -> addRemoved(label + "." + member.name(), member.type(), enclosing));
      enclosing.remove(storedType);
    }
  }

  /** {@code outer} is the field that contains the compared field's record. */
  private void compareFacts(FieldFacts before, DeclaredField field, Place place, Field outer) {
    before.ifMissing().ifPresent(json -> recordedDefaults.putIfAbsent(field, json));
    FieldFacts after = field.facts(false);
    // in a collection, a Duration or an unsigned number is a record of Kotlin's library, whose field nobody knows
    String label = field.isOfKotlinLibrary() ? outer.label : field.part.label();
    if (!before.unit().equals(after.unit())) {
      changedMeaning(label + " is stored as " + describeUnit(before) + ", but the code declares it as "
        + describeUnit(after) + ", which would give the stored numbers another meaning");
    } else if (FieldFacts.allowsMoreNulls(before.nullability(), after.nullability())) {
      String difference = label + " is stored with a type that allows null where the code's type does not";
      if (place == Place.EVENT) {
        unversioned(difference);
      } else {
        changedMeaning(difference);
      }
    } else if (FieldFacts.allowsMoreNulls(after.nullability(), before.nullability())) {
      unversioned(label + " is stored with a type that forbids null where the code's type allows it");
    }
  }

  private static String describeUnit(FieldFacts field) {
    return field.unit().isEmpty() ? "a plain number" : field.unit();
  }

  private void changedMeaning(String difference) {
    changedMeaning = changedMeaning.or(() -> Optional.of(difference + ". " + CHANGE_OF_TYPE));
  }

  private void compareKeyLayout(String kind, List<String> storedNames, List<String> kept, Place place, Field field) {
    String remedy = "To change a key, add a new collection with @Since, and migrate the entries";
    Optional<String> lost = storedNames.stream().filter(name -> !kept.contains(name)).findFirst();
    List<String> storedOrder = storedNames.stream().filter(kept::contains).toList();
    boolean isRecord = kind.equals(Schema.RECORD);
    if (isRecord && lost.isPresent()) {
      conflict(place, "a key in " + field.label + " is stored with the field '" + lost.get() + "', which the code"
        + " lacks, so different keys could become equal", remedy);
    } else if ((kind.equals(Schema.ENUM) || (isRecord && place == Place.KEY)) && !storedOrder.equals(kept)) {
      conflict(place, "a key in " + field.label + " is stored with its " + (isRecord ? "fields" : "constants")
        + " in the order " + storedOrder + ", but the code declares them as " + kept, remedy);
    }
  }

  private String changedType(Field field) {
    return field.label + " is stored as " + stored.describe(field.stored) + ", but the code declares it as "
      + code.schema().describe(field.declared);
  }

  /**
   * Records a conflict. A difference in an event is only recorded as {@link #unversioned()}, because an unreadable
   * event is not lost: it is kept, and is reported when it is read.
   */
  private void conflict(Place place, String difference, String remedy) {
    if (place == Place.EVENT) {
      unversioned(difference);
    } else if (conflict.isEmpty()) {
      conflict = Optional.of(difference + ". " + remedy);
    }
  }

  private void unversioned(String difference) {
    unversioned = unversioned.or(() -> Optional.of(difference));
  }
}
