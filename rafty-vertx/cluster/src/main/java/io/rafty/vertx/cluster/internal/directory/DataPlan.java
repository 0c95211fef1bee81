package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.group.Fields;
import io.vertx.core.json.JsonObject;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which data group is the cluster's. The directory decides this, so that there are never two.
 *
 * @param origin as in its {@link ClusterId}
 * @param open   false until it has enough voters: what its founder acknowledged alone would die with the founder
 */
public record DataPlan(String origin, boolean open) {

  public static final DataPlan NONE = new DataPlan("", false);

  /** A cluster of this age, in milliseconds, keeps its data in service even if older data arrives. */
  private static final long ESTABLISHED = 600_000;
  private static final Pattern DATED = Pattern.compile("(\\d{1,18})_\\w+");

  /** For new data. Its origin tells when its cluster was founded, and ends with the mark of the founding node. */
  public static DataPlan begin(ClusterId cluster, String mark) {
    return new DataPlan(cluster.foundedAt() + "_" + mark, false);
  }

  /** A mark for the node at this address. It begins with a hint, by which others find the founder. */
  public static String mark(String address, String random) {
    return hint(address) + random;
  }

  /** True if the node at this address has probably founded the data. */
  public boolean hintsAt(String address) {
    return origin.contains("_" + hint(address));
  }

  private static String hint(String address) {
    return Integer.toHexString(address.hashCode()) + "x";
  }

  public boolean wasBegunBy(String mark) {
    return origin.endsWith("_" + mark);
  }

  /** Whether data of that origin, which has been in use, takes the place of this. */
  public boolean yieldsTo(String other, long wallClock) {
    return !open || foundedAt(other) < foundedAt(origin) && wallClock - foundedAt(origin) < ESTABLISHED;
  }

  /** An origin without a date is from release 2da5714d or from {@code rafty recover}, and counts as old. */
  private static long foundedAt(String origin) {
    Matcher dated = DATED.matcher(origin);
    return dated.matches() ? Long.parseLong(dated.group(1)) : 0;
  }

  public JsonObject toJson() {
    return JsonObject.of("origin", origin, "open", open);
  }

  public static DataPlan of(Fields json) {
    return new DataPlan(json.text("origin"), json.flag("open"));
  }
}
