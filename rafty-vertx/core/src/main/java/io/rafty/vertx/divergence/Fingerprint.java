package io.rafty.vertx.divergence;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * What one server tells of its state, for a {@link Comparison}.
 *
 * @param sums    the {@link RunningChecksum} after some entries; the first is its origin, the last is the latest
 * @param digests recent digests of its state machines
 */
public record Fingerprint(NavigableMap<Long, Long> sums, Refusals refusals, Branch branch,
                          Map<DigestKey, Long> digests) {

  /** The field of a report that has the fingerprint. */
  public static final String FIELD = "fingerprint";

  /** Two digests must be equal if their keys are. Another version may compute its digest in another way. */
  public record DigestKey(long index, String machine, int version) {
  }

  /**
   * All commands that the server has refused after an entry.
   *
   * @param lastUnreadable the last command that it could not decode; 0 if none is known
   */
  public record Refusals(long after, List<Long> entries, long lastUnreadable) {
  }

  /** The fingerprint in a server's report; empty if there is none, as in that of an earlier release or a witness. */
  public static Optional<Fingerprint> in(JsonObject report) {
    return report.getValue(FIELD) instanceof JsonObject json ? read(json) : Optional.empty();
  }

  /** Reads what {@link #toJson} has written; empty for anything else, which a faulty server may send. */
  public static Optional<Fingerprint> read(JsonObject json) {
    try {
      NavigableMap<Long, Long> sums = new TreeMap<>();
      Buffer pairs = json.getBuffer("sums");
      for (int at = 0; at < pairs.length(); at += 2 * Long.BYTES) {
        sums.put(pairs.getLong(at), pairs.getLong(at + Long.BYTES));
      }
      Map<DigestKey, Long> digests = new LinkedHashMap<>();
      json.getJsonArray("digests").stream().map(JsonObject.class::cast).forEach(digest -> digests.put(
        new DigestKey(digest.getLong("index"), digest.getString("machine"), digest.getInteger("version")),
        Long.parseUnsignedLong(digest.getString("digest"), 16)));
      Branch branch = new Branch(json.getLong("branchIndex"), Long.parseUnsignedLong(json.getString("branch"), 16));
      Refusals refusals = new Refusals(json.getLong("refusedAfter"), json.getJsonArray("refused").stream()
        .map(entry -> ((Number) entry).longValue()).toList(), json.getLong("lastUnreadable"));
      return sums.isEmpty() ? Optional.empty() : Optional.of(new Fingerprint(sums, refusals, branch, digests));
    } catch (RuntimeException e) {
      return Optional.empty();
    }
  }

  /** The fingerprint as JSON. Hashes are text, because JavaScript would round them. */
  public JsonObject toJson() {
    Buffer pairs = Buffer.buffer(sums.size() * 2 * Long.BYTES);
    sums.forEach((entry, sum) -> pairs.appendLong(entry).appendLong(sum));
    JsonArray recent = new JsonArray();
    digests.forEach((key, digest) -> recent.add(new JsonObject().put("index", key.index())
      .put("machine", key.machine()).put("version", key.version()).put("digest", Long.toHexString(digest))));
    return new JsonObject().put("sums", pairs).put("refusedAfter", refusals.after())
      .put("refused", new JsonArray(refusals.entries())).put("lastUnreadable", refusals.lastUnreadable())
      .put("branchIndex", branch.index()).put("branch", Long.toHexString(branch.id())).put("digests", recent);
  }

  /** The last entry that the fingerprint covers. */
  public long index() {
    return sums.lastKey();
  }

  /** The first entry after which the two states are known to differ; empty if nothing shows a difference. */
  OptionalLong differsAt(Fingerprint other) {
    OptionalLong found = LongStream.concat(sumsDifferAt(other).stream(), digestsDifferAt(other)).min();
    long labelled = Math.max(branch.index(), other.branch.index());
    if (branch.equals(other.branch) || labelled > Math.min(index(), other.index())) {
      return found;
    }
    // Sums with one origin say more than labels: one server may have lost its label by replaying its log correctly.
    boolean cleared = found.isEmpty() && sums.firstKey().equals(other.sums.firstKey());
    return cleared ? found : OptionalLong.of(labelled);
  }

  private OptionalLong sumsDifferAt(Fingerprint other) {
    OptionalLong offset = OptionalLong.empty();
    for (Map.Entry<Long, Long> mark : sums.entrySet()) {
      Long theirs = other.sums.get(mark.getKey());
      if (theirs == null) {
        continue;
      }
      long difference = mark.getValue() - theirs;
      if (offset.isPresent() && offset.getAsLong() != difference) {
        return OptionalLong.of(mark.getKey());
      }
      offset = OptionalLong.of(difference);
    }
    return OptionalLong.empty();
  }

  private LongStream digestsDifferAt(Fingerprint other) {
    return digests.entrySet().stream()
      .filter(mine -> !other.digests.getOrDefault(mine.getKey(), mine.getValue()).equals(mine.getValue()))
      .mapToLong(mine -> mine.getKey().index());
  }

  /**
   * True if the other server has given a result to a command that this one could not decode, although their states
   * were not known to differ before it.
   */
  boolean outdatedBy(Fingerprint other) {
    long entry = refusals.lastUnreadable();
    return other.refusals.after() < entry && entry <= other.index() && !other.refusals.entries().contains(entry)
      && branch.equals(other.branch) && sumsDifferAt(other).orElse(0) >= entry;
  }
}
