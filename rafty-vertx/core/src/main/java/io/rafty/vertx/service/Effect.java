package io.rafty.vertx.service;

/** What a command does to the timers and events of its service, if it succeeds. */
sealed interface Effect {

  void applyTo(Ledger ledger, long keptBytes);

  /** Adds an event, which is JSON. */
  record Emit(String event) implements Effect {

    @Override
    public void applyTo(Ledger ledger, long keptBytes) {
      ledger.emit(event, keptBytes);
    }
  }

  /** Sets a timer for a command, which is JSON. */
  record Schedule(String key, long due, String command) implements Effect {

    @Override
    public void applyTo(Ledger ledger, long keptBytes) {
      ledger.schedule(key, due, command);
    }
  }

  /** Removes a timer. */
  record Cancel(String key) implements Effect {

    @Override
    public void applyTo(Ledger ledger, long keptBytes) {
      ledger.cancel(key);
    }
  }
}
