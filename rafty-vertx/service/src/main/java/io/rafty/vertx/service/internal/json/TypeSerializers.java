package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the serializers of declared types. A type that cannot be stored is rejected here, before any command needs it.
 */
public final class TypeSerializers {

  /** Adds support for generic types, or changes how they are stored. */
  public interface Extension {

    Extension NONE = (type, field, serializers) -> Optional.empty();

    /** Returns a special serializer for a generic type in the named field, or empty to use the standard serializer. */
    Optional<TypeSerializer> serializerOf(ParameterizedType type, String field, TypeSerializers serializers);

    /** Called for a class whose fields can be assigned. Throws an {@link IllegalArgumentException} to reject it. */
    default void checkMutable(Class<?> type, String field) {
    }

    /** Skips the value of a field that this version has removed. */
    default void skipRemoved(JsonParser in, Class<?> owner, String name) throws IOException {
      in.skipChildren();
    }
  }

  private static final List<Class<?>> LISTS = List.of(List.class, ArrayList.class);
  private static final List<Class<?>> QUEUES = List.of(Deque.class, ArrayDeque.class);
  private static final List<Class<?>> SETS = List.of(Set.class, SortedSet.class, NavigableSet.class, TreeSet.class);
  private static final List<Class<?>> MAPS = List.of(Map.class, SortedMap.class, NavigableMap.class, TreeMap.class);
  /**
   * Limits the nesting of type arguments. A generic record that contains itself with ever larger arguments would
   * otherwise be examined forever.
   */
  private static final int MAX_TYPE_DEPTH = 12;

  /** A field of a Kotlin class, and the value of {@link #openTypes} while its declared type is being examined. */
  private record KotlinProperty(Field field, int openTypes) {
  }

  private final SerializationSettings settings;
  private final Extension extension;
  private final JacksonAnnotations jackson;
  private final Map<Type, TypeSerializer> known = new HashMap<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  /** Checks that need complete serializers, and so are deferred until the outermost type has been examined. */
  private final List<Runnable> pendingChecks = new ArrayList<>();
  private Optional<TypeSerializer> undeclared = Optional.empty();
  private int openTypes;
  private int newest;
  /** The field whose type is being examined. */
  private String currentField = "the state";
  /** The same field if it belongs to a Kotlin class; otherwise null. */
  private @Nullable KotlinProperty currentProperty;

  /** Creates an instance with an empty cache of serializers. */
  public TypeSerializers(SerializationSettings settings, Extension extension) {
    this.settings = settings;
    this.extension = extension;
    this.jackson = new JacksonAnnotations(warnings::add);
  }

  /** Sets the serializer for {@code Object} and for type variables, which are rejected without one. */
  public TypeSerializers withUndeclared(TypeSerializer serializer) {
    undeclared = Optional.of(serializer);
    return this;
  }

  /** Returns the serializer of one of the library's own classes. Version annotations and codecs are not considered. */
  public static TypeSerializer withoutVersions(Class<?> type) {
    return new TypeSerializers(new SerializationSettings() { }, Extension.NONE).of(type);
  }

  /** True if the library has a built-in format for the class, which a codec must not replace. */
  public static boolean isBuiltIn(Class<?> type) {
    return ScalarSerializer.of(type).isPresent() || VertxJsonSerializer.of(type).isPresent()
      || type == Optional.class
      || Stream.of(LISTS, QUEUES, SETS, MAPS).anyMatch(types -> types.contains(type));
  }

  /** The problems found in the types examined so far that do not reject a type. */
  public Set<String> warnings() {
    return warnings;
  }

  /** The highest {@code Since} version in the types examined so far. */
  public int newest() {
    return newest;
  }

  /** True while the field of a Kotlin class is being examined. */
  public boolean isInKotlinClass() {
    return currentProperty != null;
  }

  /** True while a type is being examined that Kotlin declares as a read-only {@code List}, {@code Set} or map. */
  public boolean isInReadOnlyCollection() {
    return currentProperty != null && ClassLayout.hasKotlinReflect()
      && KotlinClasses.readOnlyLevels(currentProperty.field).contains(openTypes - currentProperty.openTypes);
  }

  private int since(AnnotatedElement element) {
    int since = settings.since(element);
    newest = Math.max(newest, since);
    return since;
  }

  /** Returns the concrete classes of a sealed type, at any depth. For any other type, returns the type itself. */
  public static List<Class<?>> kinds(Class<?> type) {
    List<Class<?>> subclasses = ClassLayout.subclasses(type);
    return subclasses.isEmpty() ? List.of(type)
      : subclasses.stream().flatMap(each -> kinds(each).stream()).distinct().toList();
  }

  PolymorphicSerializer.Kind kind(Type type) {
    Class<?> raw = Generics.raw(type);
    JsonNames names = new JsonNames(settings.storedName(raw).orElse(raw.getSimpleName()), raw.getSimpleName(),
      List.of(), false, false, IgnoredProperties.NONE);
    return new PolymorphicSerializer.Kind(raw, names, of(type), since(raw));
  }

  /** The type argument with which a class implements a generic interface. */
  public static Type argument(Class<?> type, Class<?> generic) {
    return Generics.argumentsFor(type, generic).stream().findFirst().orElseThrow(() -> new IllegalArgumentException(
      type.getName() + " does not declare its result type: make it implement " + generic.getSimpleName() + "<Void>, for"
        + " example"));
  }

  /** Returns the serializer of a type. Throws an {@link IllegalArgumentException} if the type cannot be stored. */
  public TypeSerializer of(Type type) {
    openTypes++;
    TypeSerializer serializer = examine(type);
    if (--openTypes == 0) {
      pendingChecks.forEach(Runnable::run);
      pendingChecks.clear();
    }
    return serializer;
  }

  /**
   * Like {@link #of}, for a type that HTTP responses show. Also throws if they could not do what its classes say.
   */
  public TypeSerializer ofResponse(Type type) {
    TypeSerializer serializer = of(type);
    // the types that only accessors return are not stored, so they must not raise the version
    int newestStored = newest;
    findShownFields(serializer, TypeSerializer.Rules.LENIENT.in(TypeSerializer.View.HTTP), new HashSet<>());
    newest = newestStored;
    return serializer;
  }

  private void findShownFields(TypeSerializer type, TypeSerializer.Rules rules, Set<ReachedObject.Visit> visited) {
    if (!(type instanceof ObjectSerializer object)) {
      type.children().forEach(child -> findShownFields(child, rules, visited));
      return;
    }
    for (ObjectSerializer.Part field : object.parts()) {
      if (!ObjectSerializer.isHidden(field, rules) && visited.add(new ReachedObject.Visit(field, rules))) {
        currentField = field.label();
        ShownField.of(object, field, this).ifPresent(shown -> {
          field.shown = shown;
          findShownFields(shown.serializer(), field.names().within().applyTo(rules), visited);
        });
      }
    }
  }

  private TypeSerializer examine(Type type) {
    Class<?> raw = Generics.raw(type);
    Optional<TypeSerializer> simple = Optional.ofNullable(known.get(type)).or(() -> ScalarSerializer.of(raw))
      .or(() -> VertxJsonSerializer.of(raw))
      .or(() -> raw == Object.class ? undeclared : Optional.empty())
      .or(() -> settings.textForm(raw).map(form -> ScalarSerializer.custom(raw, form.format(), form.parser())));
    if (simple.isPresent()) {
      return simple.get();
    } else if (Generics.depth(type) > MAX_TYPE_DEPTH) {
      throw new IllegalArgumentException(currentField + " has type arguments that are nested more than "
        + MAX_TYPE_DEPTH + " levels deep: use a record for a part of it");
    } else if (type instanceof ParameterizedType generic) {
      Optional<TypeSerializer> special = extension.serializerOf(generic, currentField, this);
      if (special.isPresent() || raw.getClassLoader() == null) {
        return special.orElseGet(() -> container(generic));
      }
    }
    return raw.isEnum() ? constants(raw) : ClassLayout.subclasses(raw).isEmpty() ? composite(type) : choice(type);
  }

  /** The serializer of an {@code Optional} or a collection, without the extension. */
  public TypeSerializer container(ParameterizedType type) {
    Type raw = type.getRawType();
    Type first = type.getActualTypeArguments()[0];
    if (raw.equals(Optional.class)) {
      return new OptionalSerializer(of(first), currentField);
    } else if (LISTS.contains(raw) || QUEUES.contains(raw)) {
      return new ListSerializer(of(first), LISTS.contains(raw) ? ArrayList::new : ArrayDeque::new);
    } else if (!SETS.contains(raw) && !MAPS.contains(raw)) {
      throw unsupportedType(type);
    }
    TypeSerializer key = of(first);
    return SETS.contains(raw) ? new SetSerializer(key, order(first, key), raw != Set.class)
      : new MapSerializer(key, of(type.getActualTypeArguments()[1]), order(first, key), raw != Map.class);
  }

  /** The order of a map or set whose keys have that type and serializer. */
  public KeyOrder order(Type type, TypeSerializer key) {
    KeyOrder order = new KeyOrder(Generics.raw(type), key);
    String field = currentField;
    pendingChecks.add(() -> {
      if (order.comparator() != null
        && key.contains(serializer -> serializer instanceof ObjectSerializer fields && fields.hasRemovedFields())) {
        throw new IllegalArgumentException("the keys of " + field + " have a @Removed field, so different keys could"
          + " become equal: keep the field, or migrate the entries to a new collection with another type of keys");
      }
    });
    return order;
  }

  private TypeSerializer constants(Class<?> type) {
    jackson.check(type, List.of());
    Map<String, Field> fields = new HashMap<>();
    Stream.of(type.getFields()).forEach(field -> fields.put(field.getName(), field));
    return new EnumSerializer(type, Stream.of(type.getEnumConstants()).map(constant -> {
      Field field = Objects.requireNonNull(fields.get(((Enum<?>) constant).name()));
      return new EnumSerializer.Constant(constant, jackson.names(field, storedName(field)), since(field));
    }).toList());
  }

  private String storedName(Field field) {
    return settings.storedName(field).orElse(field.getName());
  }

  private TypeSerializer choice(Type type) {
    PolymorphicSerializer choice = new PolymorphicSerializer();
    known.put(type, choice);
    kinds(Generics.raw(type)).forEach(each -> choice.add(kind(Generics.subtype(each, type))));
    return choice;
  }

  private TypeSerializer composite(Type type) {
    Class<?> raw = Generics.raw(type);
    ClassLayout layout = ClassLayout.of(raw).orElseThrow(() -> unsupportedType(type));
    if (!layout.isImmutable()) {
      extension.checkMutable(raw, currentField);
    }
    jackson.check(raw, layout.fields());
    ObjectSerializer composite =
      new ObjectSerializer(type, layout, settings.removedFields(raw), jackson.ignoredIn(raw), extension);
    known.put(type, composite);
    // sort plain fields by name, because only constructor parameters have the same order on all JVMs
    composite.complete(layout.properties().stream()
      .sorted(Comparator.comparing(property -> layout.setsFields() ? storedName(property.field()) : ""))
      .map(property -> part(type, layout, property)).toList());
    return composite;
  }

  private ObjectSerializer.Part part(Type owner, ClassLayout layout, ClassLayout.Property property) {
    Field field = property.field();
    String label = layout.type().getSimpleName() + "." + field.getName();
    if (layout.setsFields() && Modifier.isFinal(field.getModifiers())) {
      throw new IllegalArgumentException(label + " is final, and newer JDKs forbid setting it by reflection: make "
        + layout.type().getName() + " a record, or remove the modifier");
    }
    String outerField = currentField;
    KotlinProperty outerProperty = currentProperty;
    currentField = label;
    currentProperty = ClassLayout.isKotlin(layout.type()) ? new KotlinProperty(field, openTypes + 1) : null;
    Type type = Generics.resolve(field.getGenericType(), owner);
    ValueClasses valueClasses = ValueClasses.of(field);
    TypeSerializer serializer = valueClasses.adapt(of(type));
    currentField = outerField;
    currentProperty = outerProperty;
    int since = since(field);
    JsonNames names = jackson.names(layout, property, storedName(field), valueClasses.declaredType(type));
    ObjectSerializer.Part part =
      new ObjectSerializer.Part(label, layout, property, names, serializer, since, valueClasses);
    if (since > 0 && !part.hasValueIfMissing()) {
      throw new IllegalArgumentException("the new field '" + field.getName() + "' of " + layout.type().getName()
        + " has no value in older data: declare it as an Optional or, in Kotlin, with a nullable type");
    }
    return part;
  }

  private IllegalArgumentException unsupportedType(Type type) {
    return new IllegalArgumentException(type.getTypeName() + " cannot be stored" + (openTypes > 1 ? " in "
      + currentField : "") + ": use a record, a Kotlin data class, an enum, a sealed interface, a primitive, String,"
      + " BigDecimal, BigInteger, UUID, URI, a value of java.time, byte[], Buffer, JsonObject, JsonArray, Optional,"
      + " List, Deque, Set or Map. For any other class, pass a ValueCodec to Service.create");
  }
}
