package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The serializer of a record, a Kotlin class, or a class with fields and a constructor without arguments. */
public final class ObjectSerializer implements TypeSerializer {

  /** A field of the class. */
  public static final class Part {

    /** Set by {@link TypeSerializers#ofResponse}. Responses leave the field out while it is null. */
    @Nullable ShownField shown;

    private final String label;
    private final FieldMembers members;
    private final ClassLayout.Property property;
    private final JsonNames names;
    private final TypeSerializer serializer;
    private final int since;
    private final ValueClasses valueClasses;
    private final int primitiveBytes;
    private int index;

    Part(String label, ClassLayout layout, ClassLayout.Property property, JsonNames names, TypeSerializer serializer,
         int since, ValueClasses valueClasses) {
      this.label = label;
      this.members = new FieldMembers(layout, property.field());
      this.property = property;
      this.names = names;
      this.serializer = serializer;
      this.since = since;
      this.valueClasses = valueClasses;
      Class<?> type = property.field().getType();
      this.primitiveBytes = !type.isPrimitive() ? 0 : type == long.class || type == double.class ? Long.BYTES
        : type == int.class || type == float.class ? Integer.BYTES : Short.BYTES;
    }

    /** The approximate size of a primitive field in bytes; 0 for a reference. */
    int primitiveBytes() {
      return primitiveBytes;
    }

    /** The class and the field, for messages. */
    public String label() {
      return label;
    }

    /** The name of the field in the code. */
    public String name() {
      return property.field().getName();
    }

    /** Like {@link #label}, with the full name of the class. */
    String fullName() {
      return members.layout().type().getName() + "." + name();
    }

    int index() {
      return index;
    }

    FieldMembers members() {
      return members;
    }

    public String storedName() {
      return names.stored();
    }

    JsonNames names() {
      return names;
    }

    public TypeSerializer serializer() {
      return serializer;
    }

    /** The version in which the field was added. */
    public int since() {
      return since;
    }

    /** The value of the field in an instance. */
    public @Nullable Object get(Object owner) {
      if (owner instanceof UnreadableValue unreadable) {
        return unreadable.field(index);
      }
      try {
        return property.field().get(owner);
      } catch (IllegalAccessException e) {
        throw new IllegalStateException(e);
      }
    }

    /** Returns the name of the field's type if that type is primitive, and otherwise empty. */
    Optional<String> primitiveName() {
      return Optional.<Class<?>>of(property.field().getType()).filter(Class::isPrimitive).map(Class::getName);
    }

    ValueClasses valueClasses() {
      return valueClasses;
    }

    String unit() {
      return valueClasses.unit();
    }

    String nullability() {
      return property.nullability();
    }

    boolean hasDefault() {
      return property.hasDefault();
    }

    /** True if data that lacks the field can be given a value for it. */
    boolean hasValueIfMissing() {
      return property.nullable() || property.hasDefault() || serializer.empty() != null;
    }

    /** True if the field's HTTP name or Java name is among the names listed in a {@code @JsonIgnoreProperties}. */
    private boolean isAmong(Set<String> ignored) {
      return !ignored.isEmpty() && (ignored.contains(names.http()) || ignored.contains(property.field().getName()));
    }

    /** True if a request may omit the field. */
    private boolean isOptional() {
      return since > 0 || property.nullable() || property.hasDefault() || serializer instanceof OptionalSerializer;
    }

    /**
     * Runs the validation of the field's Kotlin value classes. An empty value is not validated if the library may have
     * filled it in for a missing field.
     */
    private void check(@Nullable Object value) {
      if (value == null || valueClasses.isEmpty()) {
        return;
      }
      boolean mayBeFilledIn = !property.hasDefault() && (since > 0 || names.readOnly());
      if (!mayBeFilledIn || !isSame(value, serializer.empty())) {
        valueClasses.check(value);
      }
    }
  }

  private final Type declaredType;
  private final ClassLayout layout;
  private final List<Part> parts = new ArrayList<>();
  private final JsonNames.Index<Integer> indexes = new JsonNames.Index<>();
  private final List<String> removed;
  private final IgnoredProperties ignored;
  private final TypeSerializers.Extension extension;
  private final boolean setsFields;
  private final boolean isValueClass;
  private final @Nullable KotlinStringForm stringForm;
  private final RereadCheck rereadCheck = new RereadCheck(parts);
  private boolean mutable = true;

  /** The fields are added later by {@link #complete}, because they may refer to this type. */
  ObjectSerializer(Type declaredType, ClassLayout layout, List<String> removed, IgnoredProperties ignored,
                   TypeSerializers.Extension extension) {
    this.declaredType = declaredType;
    this.layout = layout;
    this.removed = removed;
    this.ignored = ignored;
    this.extension = extension;
    this.setsFields = layout.setsFields();
    this.isValueClass = ValueClasses.isValueClass(layout.type());
    this.stringForm = KotlinStringForm.ofFields(this).orElse(null);
  }

  void complete(List<Part> all) {
    for (Part part : all) {
      indexes.add(part.names, parts.size()).ifPresent(other -> {
        throw new IllegalArgumentException(parts.get(other).label + " and " + part.label + " have the same name in"
          + " JSON: change the annotation");
      });
      part.index = parts.size();
      parts.add(part);
    }
    mutable = !layout.isImmutable() || all.stream().anyMatch(part -> part.serializer.isMutable());
  }

  public List<Part> parts() {
    return Collections.unmodifiableList(parts);
  }

  Class<?> type() {
    return layout.type();
  }

  /** The class with its type arguments. */
  Type declaredType() {
    return declaredType;
  }

  boolean isOfKotlinLibrary() {
    return type().getName().startsWith("kotlin.");
  }

  @Nullable KotlinStringForm stringForm() {
    return stringForm;
  }

  /** True for a value class, and for Kotlin's {@code Instant} and {@code Uuid}. */
  boolean isSingleValue() {
    return isValueClass || stringForm != null;
  }

  boolean hasRemovedFields() {
    return !removed.isEmpty();
  }

  @Override
  public void writeValue(JsonGenerator out, Object value, Rules rules) throws IOException {
    if (rules.view() == View.HTTP) {
      writeResponse(out, value, rules);
      return;
    }
    out.writeStartObject();
    requireDepth(out.getOutputContext().getNestingDepth(), rules);
    for (Part part : parts) {
      Object field = part.get(value);
      // omit a field with @Since while it has its default value. The command then has the same bytes on servers of any
      // version, so a retry matches its idempotency key
      boolean unused = rules.strict() && part.since > 0 && isSame(field, valueIfMissing(part, value));
      if (part.since > rules.version() && rules.hooks().rejectsLoss() && !canBeOmitted(part, field, value)) {
        throw new UnreachedVersionException("stores " + part.label, part.since);
      }
      if (part.since > rules.version() || unused || isHidden(part, rules)
        || (value instanceof UnreadableValue unreadable && !unreadable.hasField(part.index))) {
        continue;
      }
      out.writeFieldName(part.names.in(rules));
      if (field == null && part.property.nullable()) {
        out.writeNull();
      } else if (rules.use() != Use.STATE && NestedOptionals.isCleared(part.serializer, field)) {
        NestedOptionals.writeCleared(out, part.storedName(), rules);
      } else {
        part.serializer.write(out, field, part.names.within().applyTo(rules));
      }
    }
    out.writeEndObject();
  }

  private void writeResponse(JsonGenerator out, Object value, Rules rules) throws IOException {
    if (stringForm != null) {
      stringForm.writeValue(out, value, rules);
      return;
    }
    out.writeStartObject();
    for (Part part : parts) {
      ShownField shown = part.shown;
      if (shown != null && !isHidden(part, rules)) {
        out.writeFieldName(part.names.http());
        shown.serializer().write(out, rules.hooks().shown(part, value, shown.reader().apply(value)),
          part.names.within().applyTo(rules));
      }
    }
    out.writeEndObject();
  }

  @Override
  public Object readValue(JsonParser in, Rules rules) throws IOException {
    if (isValueClass && rules.view() == View.HTTP && !in.hasToken(JsonToken.START_OBJECT)
      && !isReadOnly(parts.get(0), rules)) {
      return createChecked(new Object[] {read(parts.get(0), in, rules)}, rules);
    } else if (stringForm != null && rules.view() == View.HTTP && !in.hasToken(JsonToken.START_OBJECT)) {
      return stringForm.readValue(in, rules);
    }
    TypeSerializer.expect(in, JsonToken.START_OBJECT, "an object");
    requireDepth(in.getParsingContext().getNestingDepth(), rules);
    @Nullable Object[] values = new Object[parts.size()];
    boolean[] given = new boolean[parts.size()];
    int count = 0;
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      Integer index = indexes.find(name, rules);
      in.nextToken();
      if (index == null && NestedOptionals.isMarker(name, in, rules)) {
        clear(NestedOptionals.fieldOf(name), values, given, rules);
      } else if (index == null || parts.get(index).since > rules.version()) {
        skipUnknown(in, name, index == null ? 0 : parts.get(index).since, rules);
      } else if (isReadOnly(parts.get(index), rules)) {
        in.skipChildren();
      } else {
        if (given[index]) {
          StrictRequestValidator.duplicate(in, rules);
        } else {
          count++;
        }
        values[index] = read(parts.get(index), in, rules);
        given[index] = true;
      }
    }
    Object created;
    @Nullable String[] before = null;
    try {
      if (count < values.length) {
        fillMissing(values, given, in, rules);
      }
      before = rules.hooks().rejectsChange() ? rereadCheck.before(values, rules) : null;
      created = createChecked(values, rules);
    } catch (RuntimeException e) {
      return rules.hooks().rejected(unreadable(values, given, e));
    }
    if (stringForm != null && rules.input() != null) {
      stringForm.requireValid(created, in);
    }
    if (rules.hooks().rejectsChange()) {
      rereadCheck.after(values, before, created, rules);
    }
    return rules.hooks().constructed(this, values, created);
  }

  private UnreadableValue unreadable(@Nullable Object[] values, boolean[] given, RuntimeException cause) {
    String reason = "the constructor of " + type().getSimpleName() + " throws " + cause.getClass().getName();
    for (Part part : parts) {
      UnreadableValue nested = UnreadableValue.in(values[part.index]);
      if (nested != null) {
        return new UnreadableValue(type(), values, given, nested.reason(), nested.cause());
      } else if (given[part.index] && values[part.index] == null && part.primitiveName().isPresent()) {
        reason = part.label + " is null, but has a primitive type";
      }
    }
    return new UnreadableValue(type(), values, given, reason, cause);
  }

  private Object createChecked(@Nullable Object[] values, Rules rules) {
    for (int i = 0; rules.input() != null && i < values.length; i++) {
      parts.get(i).check(values[i]);
    }
    return create(values);
  }

  /**
   * Marks a field as cleared, after its {@link NestedOptionals} marker was read. A new request is rejected if it clears
   * a field that this server does not know.
   */
  private void clear(String name, @Nullable Object[] values, boolean[] given, Rules rules) {
    Integer index = indexes.find(name, rules);
    if (index != null && given[index]) {
      values[index] = NestedOptionals.canBeCleared(parts.get(index).serializer) ? NestedOptionals.CLEARED
        : values[index];
    } else if (rules.requiresFields() && !removed.contains(name)) {
      throw unknownField(name, index == null ? 0 : parts.get(index).since, rules);
    }
  }

  static boolean isHidden(Part part, Rules rules) {
    return rules.hidesFields() && (part.names.hidden() || part.isAmong(IgnoredProperties.in(rules).hidden()));
  }

  static boolean isReadOnly(Part part, Rules rules) {
    return rules.view() == View.HTTP && (part.names.readOnly() || part.isAmong(IgnoredProperties.in(rules).readOnly()));
  }

  private static @Nullable Object read(Part part, JsonParser in, Rules rules) throws IOException {
    if (in.currentToken() != JsonToken.VALUE_NULL) {
      return part.serializer.read(in, part.names.within().applyTo(rules));
    } else if (rules.view() == View.HTTP && NestedOptionals.canBeCleared(part.serializer)) {
      return NestedOptionals.CLEARED;
    } else if (part.property.nullable()) {
      return null;
    }
    Object empty = rules.requiresFields() && part.since > 0 ? part.serializer.empty() : null;
    return empty != null ? empty : part.serializer.read(in, rules);
  }

  private static void requireDepth(int depth, Rules rules) {
    if (rules.strict() && depth > StrictRequestValidator.MAX_RECORD_DEPTH) {
      throw StrictRequestValidator.tooDeep(StrictRequestValidator.MAX_RECORD_DEPTH);
    }
  }

  /**
   * Skips an unknown field if that is safe. Dropping a value from a command or the state would lose acknowledged data,
   * perhaps only on some servers.
   */
  private void skipUnknown(JsonParser in, String name, int since, Rules rules) throws IOException {
    boolean isIgnored = rules.view() == View.HTTP && (ignored.skips(name) || IgnoredProperties.in(rules).skips(name));
    if ((rules.use() != Use.OUTPUT || rules.hooks().rejectsLoss()) && in.currentToken() != JsonToken.VALUE_NULL
      && !removed.contains(name) && !isIgnored) {
      if (rules.view() == View.HTTP) {
        throw TypeSerializer.wrong(in, "left out: there is no such field");
      }
      throw unknownField(name, since, rules);
    }
    extension.skipRemoved(in, type(), name);
  }

  private UnknownJsonNameException unknownField(String name, int since, Rules rules) {
    if (since > 0 && rules.use() == Use.STATE) {
      return new UnknownJsonNameException(layout.type().getSimpleName() + "." + name, 0, rules.version(), "data of"
        + " version " + rules.version() + " has that name, but the code uses it for a new field of version " + since);
    }
    return new UnknownJsonNameException(layout.type().getSimpleName() + "." + name, since, rules.version(), "check the"
      + " name, and run a version that has this field: a new field without @Since is stored at once, and cannot be"
      + " rolled back. If it was renamed, give its old name in @StoredAs. Only to discard its values, name it in"
      + " @Removed");
  }

  private void fillMissing(@Nullable Object[] values, boolean[] given, JsonParser in, Rules rules) {
    Object fresh = setsFields ? layout.construct() : null;
    boolean hasDefaults = false;
    for (int i = 0; i < values.length; i++) {
      Part part = parts.get(i);
      if (given[i]) {
        continue;
      } else if (rules.input() != null) {
        rules.input().fill(part.storedName());
      }
      if (rules.requiresFields() && !part.isOptional() && !isReadOnly(part, rules)) {
        throw StrictRequestValidator.missing(in, part.names.in(rules));
      }
      hasDefaults |= part.property.hasDefault();
      given[i] = !part.property.hasDefault();
      values[i] = given[i] ? initial(part, fresh) : null;
      if (given[i] && values[i] == null && rules.strict() && !part.property.nullable()) {
        throw isReadOnly(part, rules) ? new InvalidInputException(InvalidInputException.Kind.MISSING, part.label
          + " cannot be set by a body, and has no empty value", "declare it as an Optional")
          : StrictRequestValidator.missing(in, part.names.in(rules));
      }
    }
    Object withDefaults = hasDefaults ? layout.constructWithDefaults(values, given) : null;
    for (int i = 0; withDefaults != null && i < values.length; i++) {
      values[i] = given[i] ? values[i] : storable(parts.get(i), parts.get(i).get(withDefaults));
      given[i] = true;
    }
  }

  /**
   * Returns the value for a missing field: its initial value in the new instance {@code fresh}, if there is one, and
   * otherwise null or the type's empty value. The initial value is copied, so that it has the same collection types and
   * order as after a restore.
   */
  private static @Nullable Object initial(Part part, @Nullable Object fresh) {
    Object initial = fresh == null ? null : RoundTripCopy.ofInitial(part.label, part.serializer, part.get(fresh));
    return initial != null || part.property.nullable() ? initial : part.serializer.empty();
  }

  /**
   * Prepares the default value of a Kotlin property for storing. Each empty collection in it is replaced by the
   * library's own collection, and a default that contains any other state collection or cell is rejected.
   */
  private static @Nullable Object storable(Part part, @Nullable Object value) {
    Object empty = part.serializer.empty();
    if (value == null || isSame(value, empty)) {
      return value == null ? null : empty;
    }
    boolean[] hasContainer = {false};
    part.serializer.forEachContainer(value, (serializer, container) -> hasContainer[0] = true);
    return !hasContainer[0] ? value : DefaultValue.withEmptyCollections(part.serializer, value).orElseThrow(() ->
      new IllegalArgumentException("the default value of " + part.label + " cannot be replicated: collections and"
        + " cells of the state begin empty, so fill it in a command"));
  }

  /**
   * True if a field has the value that it gets when it is missing. Null counts as the empty value, unless the field is
   * declared as nullable.
   */
  private boolean canBeOmitted(Part part, @Nullable Object field, Object owner) {
    Object value = field == null && !part.property.nullable() ? part.serializer.empty() : field;
    Object ifMissing = valueIfMissing(part, owner);
    // cells, and the objects that contain a cell, a queue or an array, are equal only to themselves
    return isSame(value, ifMissing)
      || (!(value instanceof Comparable) && part.serializer.compareNullable(value, ifMissing) == 0);
  }

  /** The value that a field of this instance would get if it were missing in the JSON. */
  private @Nullable Object valueIfMissing(Part part, Object owner) {
    Object value = declaredDefault(part, () -> valuesOf(owner));
    return part.property.hasDefault() ? storable(part, value) : value;
  }

  /** The value that the class gives to a missing field, if the other fields have these values. */
  @Nullable Object declaredDefault(Part part, Supplier<@Nullable Object[]> values) {
    if (!part.property.hasDefault()) {
      return initial(part, setsFields ? layout.construct() : null);
    }
    boolean[] given = new boolean[parts.size()];
    Arrays.fill(given, true);
    given[part.index] = false;
    return part.get(layout.constructWithDefaults(values.get(), given));
  }

  private @Nullable Object[] valuesOf(Object owner) {
    @Nullable Object[] values = new Object[parts.size()];
    Arrays.setAll(values, i -> parts.get(i).get(owner));
    return values;
  }

  /**
   * Compares a value with the value of a missing field. Arrays and empty queues need special cases, because their
   * {@code equals} compares identity.
   */
  static boolean isSame(@Nullable Object value, @Nullable Object blank) {
    return Objects.deepEquals(value, blank) || (value instanceof Collection<?> some && some.isEmpty()
      && blank instanceof Collection<?> none && none.isEmpty());
  }

  @Override
  public boolean isMutable() {
    return mutable;
  }

  @Override
  public List<TypeSerializer> children() {
    return parts.stream().map(Part::serializer).toList();
  }

  @Override
  public boolean differsInHttp() {
    // reflection cannot tell a generated accessor from one that masks its field
    return true;
  }

  @Override
  public int compare(Object one, Object other) {
    int order = 0;
    for (int i = 0; order == 0 && i < parts.size(); i++) {
      Part part = parts.get(i);
      order = part.serializer.compareNullable(part.get(one), part.get(other));
    }
    return order;
  }

  @Override
  public Object copyValue(Object value, RoundTripCopy copy) {
    String outer = copy.at("");
    @Nullable Object[] values = new Object[parts.size()];
    for (int i = 0; i < values.length; i++) {
      Part part = parts.get(i);
      copy.at(part.label);
      values[i] = copy.of(part.serializer, part.get(value));
    }
    copy.at(outer);
    Object created = create(values);
    // compare after construction, because a record's constructor may replace a collection
    for (Part part : parts) {
      if (part.serializer.isMutable()) {
        copy.at(part.label);
        copy.compare(part.get(value), part.get(created));
      }
    }
    copy.at(outer);
    return created;
  }

  @Override
  public void forEachContainer(Object value, BiConsumer<TypeSerializer, Object> action) {
    for (int i = 0; mutable && i < parts.size(); i++) {
      Part part = parts.get(i);
      Object field = part.serializer.isMutable() ? part.get(value) : null;
      if (field != null) {
        part.serializer.forEachContainer(field, action);
      }
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the same instance means that nothing was copied
  public Object isolate(Object value) {
    if (!mutable) {
      return value;
    }
    @Nullable Object[] values = valuesOf(value);
    boolean copied = false;
    for (int i = 0; i < values.length; i++) {
      Object field = values[i];
      values[i] = field == null ? null : parts.get(i).serializer.isolate(field);
      copied |= values[i] != field;
    }
    return copied ? create(values) : value;
  }

  @Override
  public Object reconstruct(Object value) {
    if (!mutable) {
      return value;
    }
    @Nullable Object[] values = new Object[parts.size()];
    for (int i = 0; i < values.length; i++) {
      Object field = parts.get(i).get(value);
      values[i] = field == null ? null : parts.get(i).serializer.reconstruct(field);
    }
    Object created = create(values);
    for (int i = 0; i < values.length; i++) {
      Object kept = parts.get(i).get(created);
      if (!Objects.equals(values[i], kept) && parts.get(i).serializer.compareNullable(values[i], kept) != 0) {
        throw new IllegalArgumentException("a restore would change " + parts.get(i).label);
      }
    }
    return created;
  }

  /** Always false unless the value is a record, because any other class may have state besides its stored fields. */
  @Override
  public boolean isUnchangedByJson(Object value, int version) {
    if (!(value instanceof Record) || value.getClass() != type()) {
      return false;
    }
    @Nullable Object[] values = new Object[parts.size()];
    for (int i = 0; i < values.length; i++) {
      Part part = parts.get(i);
      Object field = part.get(value);
      // an empty Optional is read as null if its field is nullable
      if (part.since > version || (field instanceof Optional && part.property.nullable())
        || !(field == null ? part.serializer instanceof ScalarSerializer
          : part.serializer.isUnchangedByJson(field, version))) {
        return false;
      }
      values[i] = field;
    }
    return rereadCheck.keeps(values, create(values));
  }

  Object create(@Nullable Object[] values) {
    if (!setsFields) {
      return layout.construct(values);
    }
    Object created = layout.construct();
    try {
      for (int i = 0; i < values.length; i++) {
        parts.get(i).property.field().set(created, values[i]);
      }
      return created;
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
