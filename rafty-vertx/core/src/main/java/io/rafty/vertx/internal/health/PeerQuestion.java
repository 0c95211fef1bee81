package io.rafty.vertx.internal.health;

import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What one node asks another in the body of an INSPECT request. {@code NodeEndpoint} dispatches all questions. */
public sealed interface PeerQuestion {

  /** A request for the {@link MemberReport}. */
  enum Report implements PeerQuestion {
    /** The report for operators, for which the member reads its disk. */
    FULL(""),
    /**
     * The same, even if the node is still starting. The other requests get no report then, because a leader would take
     * such a report for that of a voter without a quota.
     */
    WHILE_STARTING("{\"reportWhileStarting\":true}"),
    /** The report for decisions of other members, which comes from memory. */
    BRIEF("{\"briefReport\":true}");

    private final String body;

    Report(String body) {
      this.body = body;
    }

    @Override
    public Buffer toBuffer() {
      return Buffer.buffer(body);
    }
  }

  /**
   * The leader's request for the fingerprint of the state.
   *
   * @param fingerprints all fingerprints by member if any differ, otherwise none; absent if the leader is new, and has
   *     not compared any yet
   * @param outvoted the members that were outvoted in the leader's last comparison
   */
  record Comparison(Optional<Map<String, StateFingerprint>> fingerprints, List<String> outvoted)
    implements PeerQuestion {

    public static final Comparison FIRST = new Comparison(Optional.empty(), List.of());

    @Override
    public Buffer toBuffer() {
      return fingerprints.map(all -> {
        JsonObject byId = new JsonObject();
        all.forEach((id, fingerprint) -> byId.put(id, fingerprint.toJson()));
        return JsonObject.of("compare", byId, "outvoted", new JsonArray(outvoted));
      }).orElseGet(JsonObject::new).toBuffer();
    }
  }

  /** An operator's request that a server repair itself. {@code serverId} names the server with its incarnation. */
  record RepairOrder(String id, String serverId) implements PeerQuestion {

    @Override
    public Buffer toBuffer() {
      return JsonObject.of("repair", id, "incarnation", serverId).toBuffer();
    }
  }

  /**
   * A server's request that the leader permit it to quarantine its data.
   *
   * @param address identifies the member if the server has lost its hard state; otherwise empty
   * @param needsState true if the server has a state that only a snapshot can replace
   * @param running true if that server still runs, and stops as soon as it has the permit
   */
  record QuarantineRequest(String id, String address, boolean needsState, boolean running) implements PeerQuestion {

    @Override
    public Buffer toBuffer() {
      return JsonObject.of("permit", id, "address", address, "needsState", needsState, "running", running).toBuffer();
    }
  }

  /** A question of a later release, or a malformed one. */
  record Unknown(Buffer toBuffer) implements PeerQuestion {
  }

  Buffer toBuffer();

  /** Reads the body of a request, and never throws. */
  static PeerQuestion read(Buffer body) {
    return Stream.<PeerQuestion>of(Report.values()).filter(report -> report.toBuffer().equals(body)).findFirst()
      .or(() -> ExceptionSafeCalls.value(() -> read(new JsonObject(body)), Optional.empty()))
      .orElseGet(() -> new Unknown(body));
  }

  private static Optional<PeerQuestion> read(JsonObject json) {
    if (json.getValue("repair") instanceof String id) {
      return Optional.of(new RepairOrder(id, Fields.text(json, "incarnation").orElse("")));
    } else if (json.getValue("permit") instanceof String id) {
      return Fields.text(json, "address").map(address ->
        new QuarantineRequest(id, address, Fields.isTrue(json, "needsState"), Fields.isTrue(json, "running")));
    } else if (json.getValue("compare") instanceof JsonObject) {
      Map<String, StateFingerprint> fingerprints =
        Fields.map(json, "compare", (all, id) -> Fields.object(all, id).flatMap(StateFingerprint::read));
      return Optional.of(new Comparison(Optional.of(fingerprints), Fields.list(json, "outvoted", String.class)));
    }
    return json.isEmpty() ? Optional.of(Comparison.FIRST) : Optional.empty();
  }
}
