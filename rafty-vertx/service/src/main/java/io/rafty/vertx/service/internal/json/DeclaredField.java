package io.rafty.vertx.service.internal.json;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A field of a stored record in this server's code, at its position in the {@link DeclaredSchema}. */
final class DeclaredField {

  final ObjectSerializer.Part part;

  private final int type;
  private final int member;
  private final ObjectSerializer owner;
  /**
   * The default when the state machine was created. The second evaluation follows when the node has started, because
   * {@code System.currentTimeMillis()} looks like a constant to two evaluations in a row.
   */
  private final Optional<String> firstDefault;
  private @Nullable DefaultValue ifMissing;

  DeclaredField(int type, int member, ObjectSerializer owner) {
    this.type = type;
    this.member = member;
    this.owner = owner;
    this.part = owner.parts().get(member);
    this.firstDefault = DefaultValue.observe(owner, part);
  }

  DefaultValue ifMissing() {
    if (ifMissing == null) {
      ifMissing = DefaultValue.of(owner, part, firstDefault);
    }
    return ifMissing;
  }

  FieldFacts facts(boolean withDefault) {
    return new FieldFacts(type, member, part.unit(), part.nullability(),
      withDefault ? ifMissing().json() : Optional.empty());
  }

  boolean isOfKotlinLibrary() {
    return owner.type().getName().equals(part.unit());
  }

  /** Says why data that lacks this field cannot get a value for it, and what to do; empty if it can. */
  Optional<String> whyCannotBeAdded(boolean inEvent) {
    if (!part.hasValueIfMissing()) {
      return Optional.of("the new field " + part.label() + " has no value in older data. Declare it as an Optional or,"
        + " in Kotlin, with a nullable type or a constant default");
    } else if (ifMissing().varies()) {
      return Optional.of("the default of the new field " + part.label() + " is not constant, so each server would give"
        + " older data another value. Make the field nullable or its default constant, and fill it with a backfill");
    } else if (ifMissing().hasContent() && !inEvent) {
      return Optional.of("older data cannot use the default of the new field " + part.label() + ", because collections"
        + " and cells of the state begin empty. Give it an empty default, and fill it with a backfill or a migration");
    }
    return Optional.empty();
  }
}
