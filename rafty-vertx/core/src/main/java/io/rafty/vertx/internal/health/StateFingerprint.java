package io.rafty.vertx.internal.health;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * A summary of one server's state, for a {@link ReplicaComparison}.
 *
 * @param digests recent digests of the server's state machines
 * @param versions a hash of the state machines' versions, or 0 if none has a version. Different versions may give
 *   different results
 * @param schemas identifies the types of the server's services; empty if they are unknown. They matter because the
 *   digest of the same state depends on the order of the fields
 */
public record StateFingerprint(ChecksumHistory checksums, RefusedCommands refused, DivergedStateMarker label,
                               Map<DigestKey, Long> digests, long versions, String schemas) {

  private static final String VERSIONS = "versions";
  private static final String SCHEMAS = "schemas";

  /**
   * Identifies a digest. Two digests with equal keys must be equal. The key includes the version, because another
   * version may compute its digest in another way.
   */
  public record DigestKey(long index, String machine, int version) {
  }

  /**
   * All commands that the server has rejected after the entry {@code after}.
   *
   * @param unreadable some of the commands that the server could not decode, which may precede that entry
   */
  public record RefusedCommands(long after, List<Long> entries, List<Long> unreadable) {
  }

  /** Reads what {@link #toJson} has written; empty for anything else, which a faulty server may send. */
  public static Optional<StateFingerprint> read(JsonObject json) {
    try {
      Map<DigestKey, Long> digests = new LinkedHashMap<>();
      json.getJsonArray("digests").stream().map(JsonObject.class::cast).forEach(digest -> digests.put(
        new DigestKey(digest.getLong("index"), digest.getString("machine"), digest.getInteger("version")),
        Long.parseUnsignedLong(digest.getString("digest"), 16)));
      DivergedStateMarker label = new DivergedStateMarker(json.getLong("branchIndex"),
        Long.parseUnsignedLong(json.getString("branch"), 16));
      RefusedCommands refused = new RefusedCommands(json.getLong("refusedAfter"), entries(json.getJsonArray("refused")),
        entries(json.getJsonArray("unreadable")));
      long versions = Long.parseUnsignedLong(json.getString(VERSIONS, "0"), 16);
      ChecksumHistory checksums = ChecksumHistory.read(json.getBinary(sumsField(versions)));
      return Optional.of(new StateFingerprint(checksums, refused, label, digests, versions,
        json.getString(SCHEMAS, "")));
    } catch (RuntimeException e) {
      return Optional.empty();
    }
  }

  /** Returns the name of the JSON field for the sums. The sums of versioned state machines have their own field. */
  private static String sumsField(long versions) {
    return versions == 0 ? "sums" : "sumsOfVersions";
  }

  private static List<Long> entries(JsonArray json) {
    return json.stream().map(entry -> ((Number) entry).longValue()).toList();
  }

  /** The fingerprint as JSON. Hashes are text, because JavaScript would round them. */
  public JsonObject toJson() {
    JsonArray recent = new JsonArray();
    digests.forEach((key, digest) -> recent.add(new JsonObject().put("index", key.index())
      .put("machine", key.machine()).put("version", key.version()).put("digest", Long.toHexString(digest))));
    JsonObject json = versions == 0 ? new JsonObject() : new JsonObject().put(VERSIONS, Long.toHexString(versions));
    if (!schemas.isEmpty()) {
      json.put(SCHEMAS, schemas);
    }
    return json.put(sumsField(versions), checksums.toBytes()).put("refusedAfter", refused.after())
      .put("refused", new JsonArray(refused.entries())).put("unreadable", new JsonArray(refused.unreadable()))
      .put("branchIndex", label.index()).put("branch", Long.toHexString(label.id())).put("digests", recent);
  }

  /** Returns a copy of this fingerprint with the given identifier of the format of its digests. */
  public StateFingerprint withSchemaIds(String ids) {
    return new StateFingerprint(checksums, refused, label, digests, versions, ids);
  }

  /** The last entry that the fingerprint covers. */
  public long index() {
    return checksums.latest();
  }

  /** The first entry after which the two states are known to differ; empty if nothing shows a difference. */
  OptionalLong differsAt(StateFingerprint other) {
    boolean comparable = versions == other.versions;
    LongStream outcomes = comparable ? checksums.differAt(other.checksums).stream()
      : LongStream.concat(outdatedAt(other).stream(), other.outdatedAt(this).stream());
    OptionalLong found = LongStream.concat(outcomes, digestsDifferAt(other)).min();
    long labelled = Math.max(label.index(), other.label.index());
    if (label.equals(other.label) || labelled > Math.min(index(), other.index())) {
      return found;
    }
    // Equal sums with the same origin override a divergence marker, because a server may have corrected its state, and
    // so lost its marker, by replaying its log.
    boolean cleared = comparable && found.isEmpty() && checksums.origin() == other.checksums.origin();
    return cleared ? found : OptionalLong.of(labelled);
  }

  /**
   * The first entry at which this state differs from others that can all be compared with each other there. A label is
   * no such proof, because correct replicas get one too if no majority agrees.
   */
  OptionalLong differsFromAllAt(List<StateFingerprint> others) {
    StateFingerprint first = others.get(0);
    LongStream outcomes = checksums.differAt(first.checksums,
      entry -> others.stream().allMatch(other -> other.versions == versions && other.checksums.has(entry))).stream();
    return LongStream.concat(outcomes, digestsDifferAt(first)
      .filter(entry -> others.stream().allMatch(other -> digestsDifferAt(other).anyMatch(at -> at == entry)))).min();
  }

  private LongStream digestsDifferAt(StateFingerprint other) {
    if (!schemas.equals(other.schemas) && !schemas.isEmpty() && !other.schemas.isEmpty()) {
      return LongStream.empty();
    }
    return digests.entrySet().stream()
      .filter(mine -> !other.digests.getOrDefault(mine.getKey(), mine.getValue()).equals(mine.getValue()))
      .mapToLong(mine -> mine.getKey().index());
  }

  /**
   * The first command that this server could not decode but the other server has applied, provided that their states
   * were not known to differ before it.
   */
  OptionalLong outdatedAt(StateFingerprint other) {
    long agreed = versions == other.versions ? checksums.differAt(other.checksums).orElse(0)
      : Math.min(index(), other.index());
    long last = label.equals(other.label) ? agreed : 0;
    return refused.unreadable().stream().mapToLong(Long::longValue)
      .filter(entry -> other.refused.after() < entry && entry <= last && !other.refused.entries().contains(entry))
      .min();
  }
}
