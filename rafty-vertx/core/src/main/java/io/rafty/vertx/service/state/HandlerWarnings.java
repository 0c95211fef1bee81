package io.rafty.vertx.service.state;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Collects warnings about actions of the running handler that are allowed, but may lose data. The texts name fields,
 * but no values.
 */
public final class HandlerWarnings {

  private final Set<String> mistakes = new LinkedHashSet<>();

  HandlerWarnings() {
  }

  void mistake(String what) {
    mistakes.add(what);
  }

  public boolean isEmpty() {
    return mistakes.isEmpty();
  }

  /**
   * The warnings about actions that are allowed, but are usually mistakes. Each text says how to correct the handler.
   */
  public Set<String> mistakes() {
    return mistakes;
  }

  void clear() {
    mistakes.clear();
  }
}
