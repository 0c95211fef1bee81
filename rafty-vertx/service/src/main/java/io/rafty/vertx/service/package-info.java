/**
 * A state machine in memory, made of records and functions: start at {@link io.rafty.vertx.service.Service}. The
 * manual's page "Routes, types and frameworks" describes the JSON of requests and responses. These are the edge cases.
 *
 * <h2>Requests</h2>
 *
 * <ul>
 * <li>An unknown field is accepted if it is null, listed in {@code @Removed}, or ignored by an annotation. An
 * initializer does not make a field optional, and {@code @JsonProperty(required = true)} has no effect.
 * <li>A number may be given as a string and a string as a number, but {@code true} and {@code false} are not strings. A
 * {@code UUID} needs all of its 36 characters. A number must be finite, and not a Java literal such as {@code "1d"}. A
 * {@code BigDecimal} or {@code BigInteger} has at most 1,000 digits, and an exponent of at most 1,000 in either
 * direction.
 * <li>A {@code CommandFailedException} from a constructor keeps its own status. In Java, {@code request} throws an
 * {@code IllegalArgumentException} for a command with a null field.
 * <li>The status is also 413 if the encoded command is larger than {@code maxCommandBytes}, if any JSON is nested more
 * than 128 levels deep, if the empty values of omitted fields would add more than 1 MiB, or if a {@code JsonObject}
 * within a set or a key has more than 1,000 fields. A larger command than 1 MiB may have 100,000 values for each MiB.
 * Stored data has none of these limits.
 * <li>Java callers, timers and consumers get all three values of an {@code Optional<Optional<T>>}. Responses have null
 * for the first two. On the library's own route {@code /command}, null means that the field is missing, and {@code
 * {"bio":null,"bio.cleared":null}} clears it. A command fails if it puts {@code Optional.of(Optional.empty())} into the
 * state, or has it in an element of a collection.
 * </ul>
 *
 * <h2>Types</h2>
 *
 * <ul>
 * <li>Outside the state, a final class with a no-argument constructor and no final fields is supported too, such as a
 * final class with Lombok's {@code @Data}. Its field {@code isPaid} keeps that name. Lombok's {@code @Value} is
 * rejected; use a record, on which {@code @Builder} and {@code @With} work.
 * <li>A {@code BigDecimal} that Java code puts into a {@code JsonObject} or {@code JsonArray} keeps its scale, but may
 * come back as another kind of {@code Number}. A fraction in a body becomes a {@code Double}, unless that would change
 * its value, so 19.90 becomes 19.9 unless the field is declared as a {@code BigDecimal}.
 * <li>An accessor such as {@code card()} outside a record is an error, unless {@code @JsonProperty} says what to do,
 * because Jackson would ignore it. The accessors of a command's result or an event are called on a decoded copy. If one
 * throws, the caller gets status 504, and a browser gets the event {@code lost}.
 * </ul>
 *
 * <h2>Jackson annotations</h2>
 *
 * <ul>
 * <li>{@code @JsonProperty} sets the name of a field or an enum constant. {@code WRITE_ONLY} hides the field in
 * responses, and {@code READ_ONLY} ignores it in bodies. {@code @JsonAlias} lists further names that a body may use.
 * <li>{@code @JsonIgnore} does both. The field then gets its default or initial value, or else zero, false, empty, or
 * null for a nullable Kotlin property. If its type has no empty value, declare it as an {@code Optional}. As in
 * Jackson, the annotation on a getter hides only the output if the setter has {@code @JsonProperty}, and vice versa.
 * <li>{@code @JsonIgnoreProperties} on a class treats the listed names like {@code @JsonIgnore}. With {@code
 * ignoreUnknown}, a body may have unknown fields. On a field, it applies to the record in that field, or to the records
 * in its list or set.
 * <li>These annotations may be on a field, a record component, a getter, a setter, a constructor's parameter, or a
 * method of an interface. A getter or setter may be named after the field's {@code @JsonProperty}.
 * </ul>
 *
 * <p>An annotation is <i>indirect</i> if it is in a bundle ({@code @JacksonAnnotationsInside}), on a parameter of a
 * factory or a secondary constructor, or on a constructor's parameter of a Kotlin class that also takes a value class.
 * All annotations are indirect in a shaded library. Indirect annotations hide fields like direct ones, and so do {@code
 * @JsonIncludeProperties} on a class, {@code @JsonIgnoreType}, {@code @JsonBackReference} and {@code @JacksonInject}
 * without input. A body may use an indirect name, but responses keep the name of the field. An annotation that changes
 * only the form, such as {@code @JsonInclude}, causes a warning, and any other an error.
 *
 * <h2>Kotlin</h2>
 *
 * <ul>
 * <li>A property that a sealed class passes to its superclass needs {@code open} and {@code override}. A {@code
 * @Transient} property in the body of a class is not stored, so it can lose its value at any time. The {@code
 * @Transient} of kotlinx.serialization is an error in a result or an event.
 * <li>In a command, the elements of a collection and other type arguments, as in {@code Pair<A, B?>}, cannot be null.
 * The default of a new property must be a constant, and its collections must be empty.
 * <li>Sealed classes, objects and {@code Unit} are supported. In the state, {@code mutableMapOf()} and {@code
 * mutableSetOf()} lose their insertion order.
 * <li>The {@code init} block of a value class runs for each new command and query, but not for stored values. In JSON,
 * a value class is its underlying value, except as a result, an element, a key or a nullable number. There it is an
 * object such as {@code {"cents":10}}. A body may use either form.
 * <li>In bodies and responses, the unsigned types are unsigned numbers, and {@code Duration} is a string such as {@code
 * PT30S}. Both are value classes, so they are objects such as {@code {"rawValue":"PT30S"}} in the same places. {@code
 * Instant} and {@code Uuid} are the usual strings.
 * </ul>
 */
package io.rafty.vertx.service;
