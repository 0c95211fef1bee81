package io.rafty.vertx.service.state;

import java.util.LinkedHashSet;
import java.util.Set;

/** What the running handler has done that is allowed, but may lose data. The texts name fields, but no values. */
public final class HandlerWarnings {

  private final Set<String> mistakes = new LinkedHashSet<>();
  private final Set<String> discarded = new LinkedHashSet<>();

  HandlerWarnings() {
  }

  void mistake(String what) {
    mistakes.add(what);
  }

  /** Records something that is left out, because its version is not reached. */
  public void discarded(String what) {
    discarded.add(what);
  }

  public boolean isEmpty() {
    return mistakes.isEmpty() && discarded.isEmpty();
  }

  /** The documented patterns that are usually mistakes, each with its remedy. */
  public Set<String> mistakes() {
    return mistakes;
  }

  public Set<String> discarded() {
    return discarded;
  }

  void clear() {
    mistakes.clear();
    discarded.clear();
  }
}
