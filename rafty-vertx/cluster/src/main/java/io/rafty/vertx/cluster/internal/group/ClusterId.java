package io.rafty.vertx.cluster.internal.group;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The id of a Raft cluster, which also tells its age and descent. Its random first part may end with marks.
 *
 * @param origin    random; a cluster that continues another after a lost majority has the same
 * @param foundedAt by the founder's wall clock; of two equally large clusters that meet, the older one stays
 */
public record ClusterId(String text, String origin, long foundedAt) {

  static final Comparator<ClusterId> OLDEST_FIRST =
    Comparator.comparingLong(ClusterId::foundedAt).thenComparing(ClusterId::text);

  private static final Pattern FORM = Pattern.compile("\\w+\\.(\\w+)\\.(\\d{1,18})");
  private static final Pattern DOUBT = Pattern.compile("^\\w*_d(\\d{1,9})[_.]");
  private static final Pattern GAP = Pattern.compile("^\\w*_g(\\d{1,18})[_.]");
  private static final Pattern INDEX = Pattern.compile("^\\w*_i(\\d{1,18})[_.]");

  public static String newOrigin(Host host) {
    return Long.toUnsignedString(host.env().random().nextLong(), Character.MAX_RADIX);
  }

  public static ClusterId create(Host host, String origin) {
    return new ClusterId("", origin, 0).successor(host);
  }

  /** An id that {@code rafty recover} has made is an origin of its own. */
  public static ClusterId parse(String text) {
    Matcher parts = FORM.matcher(text);
    return parts.matches() ? new ClusterId(text, parts.group(1), Long.parseLong(parts.group(2)))
      : new ClusterId(text, text, 0);
  }

  /** Younger than this one, whatever the clocks say. */
  ClusterId successor(Host host) {
    return parse(newOrigin(host) + "." + origin + "." + Math.max(host.wallClock(), foundedAt + 1));
  }

  /** For a cluster that has all of this one's log: it keeps its rank among other clusters. */
  ClusterId heir(Host host) {
    return parse(newOrigin(host) + gap().map(time -> "_g" + time).orElse("") + "." + origin + "." + (foundedAt + 1));
  }

  /** Marks a cluster beside which another may run. It stands for one of that size; for none if it is new. */
  public ClusterId inDoubt(long size) {
    return marked("_d" + size);
  }

  /** The size that {@link #inDoubt} was given. */
  Optional<Long> doubt() {
    return mark(DOUBT);
  }

  /** Marks a cluster whose log may lack the last entries of the one before. */
  public ClusterId afterGap() {
    return marked("_g" + foundedAt);
  }

  /** When the latest gap in this cluster's history was, by the wall clock of the node that continued. */
  public Optional<Long> gap() {
    return mark(GAP);
  }

  /** Marks a cluster that continues a log which ended at this index. */
  ClusterId from(long lastIndex) {
    return marked("_i" + lastIndex);
  }

  /** True if this cluster is of the other's origin, and was founded before it. */
  public boolean precedes(ClusterId other) {
    return origin.equals(other.origin) && OLDEST_FIRST.compare(this, other) < 0;
  }

  /** False if this cluster cannot have all that the other has committed up to that index. */
  boolean mayContinue(ClusterId other, long commitIndex) {
    return other.precedes(this) && mark(INDEX).filter(lastIndex -> lastIndex < commitIndex).isEmpty();
  }

  private ClusterId marked(String mark) {
    return parse(text.replaceFirst("\\.", mark + "."));
  }

  private Optional<Long> mark(Pattern kind) {
    return kind.matcher(text).results().findFirst().map(found -> Long.parseLong(found.group(1)));
  }
}
