package io.rafty.vertx.internal.session;

import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The parts of a command entry, decoded for display.
 *
 * @param time the cluster's time, in milliseconds
 * @param machine empty for the unnamed state machine
 * @param parts the command or, for a transaction, its writes and its result or refusal
 */
public record DecodedCommandEntry(long time, String machine, Map<String, Buffer> parts) {

  /** Decodes the data of a command entry. Returns empty if this release cannot read the data. */
  public static Optional<DecodedCommandEntry> of(Buffer data) {
    EnvelopeHead head = new EnvelopeHead().of(data);
    if (!head.valid()) {
      return Optional.empty();
    } else if (!head.isTransaction(data)) {
      return Optional.of(new DecodedCommandEntry(head.time(), head.machine(data),
        Map.of("command", head.command(data))));
    }
    return ExceptionSafeCalls.value(() -> {
      TransactionEntry entry = TransactionEntry.read(ArrayBackedBuffer.of(data), head.commandStart(), head.end(),
        head.kind() == Envelope.KEYED);
      Map<String, Buffer> parts = new LinkedHashMap<>();
      parts.put("writes", entry.writes().length == 0 ? Buffer.buffer("[]") : Buffer.buffer(entry.writes()));
      entry.answer().filter(answer -> answer.kind() == Answer.Kind.RESULT && answer.length() > 1)
        .ifPresent(answer -> parts.put("result", answer.result()));
      entry.answer().filter(answer -> answer.kind() == Answer.Kind.FAILED)
        .ifPresent(answer -> parts.put("refusal", Buffer.buffer(String.valueOf(answer.failure().getMessage()))));
      return Optional.of(new DecodedCommandEntry(head.time(),
        head.machine(data).substring(TransactionEntry.PREFIX.length()), parts));
    }, Optional.empty());
  }
}
