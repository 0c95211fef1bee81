package io.rafty.vertx.node;

import io.rafty.vertx.NodeState;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The protocol knows what a node waits for. This adds why the last attempts have failed. */
final class Causes {

  private static final int MOST = 3;

  private Causes() {
  }

  static NodeState added(NodeState state, Discovery discovery, PeerCache peers) {
    if (state.note().isEmpty() || state.leaderId().isPresent()) {
      return state;
    }
    String note = Stream.concat(Stream.of(state.note(), discovery.trouble()), peers.troubles().limit(MOST))
      .filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
    return new NodeState(state.id(), state.role(), state.term(), state.votedFor(), state.leaderId(),
      state.commitIndex(), state.lastApplied(), state.lastIndex(), state.durableIndex(), state.configuration(),
      state.running(), note);
  }
}
