package io.rafty.vertx.transaction;

import io.rafty.vertx.StateMachine;
import java.util.List;

/** The state machine of {@code Service.of}, whose handlers run on every server. */
public interface HandlerReplayingStateMachine extends StateMachine {

  /** Inspects a bounded sample of the state, and returns true if a snapshot will probably fail. */
  boolean mayBeUnsavable();

  /** The problems in the service's definition that {@code Service.create} would have rejected. */
  List<String> warnings();
}
