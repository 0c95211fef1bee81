package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.vertx.core.Completable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Merges the copies of a forwarded command. A follower sends a command again if the leader is silent, although the
 * command may only be waiting in the leader's queue. Such a copy shares the outcome of the original. If the copy had
 * its own place in the queue, it would add to the overload, and could be applied after the original was rejected.
 */
final class ResentCommandDeduplicator {
  private record Original(Envelope envelope, List<Completable<Answer>> copies) {
  }

  private final Map<Envelope.Identity, Original> originals = new HashMap<>();

  private static Optional<Envelope.Identity> identityIfForwarded(CommandBatcher.Command command) {
    return command.hops() == 0 ? Optional.empty() : command.envelope().identity();
  }

  /** Returns true if the command is a copy, whose handler now waits for the outcome of the original. */
  boolean joinsOriginal(CommandBatcher.Command command) {
    // compare the bytes too, because a different command that reuses a key must be rejected instead of sharing the
    // outcome
    Optional<Original> original = identityIfForwarded(command).map(originals::get)
      .filter(first -> first.envelope.command().equals(command.envelope().command()));
    original.ifPresent(first -> first.copies.add(command.handler()));
    return original.isPresent();
  }

  /** Returns the command with a handler that also completes later copies. */
  CommandBatcher.Command asOriginal(CommandBatcher.Command command) {
    Optional<Envelope.Identity> identity = identityIfForwarded(command).filter(id -> !originals.containsKey(id));
    if (identity.isEmpty()) {
      return command;
    }
    Original original = new Original(command.envelope(), new ArrayList<>());
    originals.put(identity.get(), original);
    return new CommandBatcher.Command(command.envelope(), command.hops(), command.deadline(), (answer, failure) -> {
      originals.remove(identity.get());
      command.handler().complete(answer, failure);
      original.copies.forEach(copy -> copy.complete(answer, failure));
    });
  }
}
