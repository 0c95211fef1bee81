package io.rafty.vertx.internal.health.conditions;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.internal.util.Failures;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The ongoing conditions of a node, and the only way to report them to operators. Callers may set a condition as often
 * as they like, and need no flag of their own: only changes reach the listener. Used on the node's thread, except for
 * {@link #all()}.
 */
public final class HealthConditions {

  /** The minimum time between two reports of progress, because each new detail is logged. */
  public static final long PROGRESS_INTERVAL_MILLIS = 2000;

  /**
   * The maximum number of subjects, such as failing connections, that {@link #note} lists for one kind of condition.
   */
  private static final int MAX_CAUSES_IN_NOTE = 3;

  /** Receives each change of a condition. */
  public interface Listener {

    /** Called when a condition has started, changed its detail, or ended. If it has ended, {@code detail} is empty. */
    void changed(HealthConditionKind kind, String subject, String detail, long figure);
  }

  /** The details by kind and subject. A kind without active conditions has no map. */
  private final Map<HealthConditionKind, Map<String, String>> details = new EnumMap<>(HealthConditionKind.class);
  /** When {@link #setProgress} last changed each active condition, by kind and subject. */
  private final Map<Map.Entry<HealthConditionKind, String>, Long> progressAt = new HashMap<>();
  private final Listener listener;
  private volatile List<NodeCondition> all = List.of();

  public HealthConditions(Listener listener) {
    this.listener = listener;
  }

  /** Sets a condition of the node as a whole, or clears it if {@code detail} is empty. */
  public void set(HealthConditionKind kind, String detail) {
    set(kind, "", detail, 0);
  }

  /** Sets a condition about a member or an address, or clears it if {@code detail} is empty. */
  public void set(HealthConditionKind kind, String subject, String detail) {
    set(kind, subject, detail, 0);
  }

  /** Sets a condition whose event carries a number. A different number alone does not count as a change. */
  public void set(HealthConditionKind kind, String subject, String text, long figure) {
    String detail = Failures.shorten(text);
    if (!detail(kind, subject).equals(detail)) {
      store(kind, subject, detail);
      listener.changed(kind, subject, detail, figure);
    }
  }

  /**
   * Sets or clears a condition whose detail shows the progress of long work. The condition begins and ends at once, but
   * its detail changes at most once per {@link #PROGRESS_INTERVAL_MILLIS}.
   *
   * @return true if the condition has changed
   */
  public boolean setProgress(HealthConditionKind kind, String subject, String detail, long now) {
    Long changedAt = progressAt.get(Map.entry(kind, subject));
    boolean isDue = detail.isEmpty() || changedAt == null || now - changedAt >= PROGRESS_INTERVAL_MILLIS;
    if (!isDue || detail(kind, subject).equals(detail)) {
      return false;
    }
    progressAt.put(Map.entry(kind, subject), now);
    set(kind, subject, detail);
    return true;
  }

  public void clear(HealthConditionKind kind, String subject) {
    set(kind, subject, "", 0);
  }

  /** Drops conditions that this node can no longer observe. The listener is not notified, since they may persist. */
  public void forget(HealthConditionKind kind, Predicate<String> subjects) {
    if (details.containsKey(kind)) {
      subjects(kind).stream().filter(subjects).forEach(subject -> store(kind, subject, ""));
    }
  }

  /** Drops all conditions except those of the server that hosts the node. */
  public void clearNodeConditions() {
    List.copyOf(details.keySet()).stream().filter(kind -> !kind.isOfServer())
      .forEach(kind -> forget(kind, any -> true));
  }

  private void store(HealthConditionKind kind, String subject, String detail) {
    Map<String, String> bySubject = details.computeIfAbsent(kind, first -> new TreeMap<>());
    bySubject.put(subject, detail);
    if (bySubject.remove(subject, "")) {
      progressAt.remove(Map.entry(kind, subject));
    }
    details.values().removeIf(Map::isEmpty);
    List<NodeCondition> now = new ArrayList<>();
    details.forEach((each, texts) ->
      texts.forEach((about, text) -> now.add(new NodeCondition(each.stableName(), about, text))));
    all = List.copyOf(now);
  }

  /** True if a condition of this kind is active, whatever its subject. */
  public boolean has(HealthConditionKind kind) {
    return details.containsKey(kind);
  }

  /**
   * True if no condition is active, except those that may last for months and do not concern the protocol. They must
   * not keep the node from its fast path.
   */
  public boolean isNormal() {
    return details.size() == count(HealthConditionKind.INSECURE) + count(HealthConditionKind.JOB_FAILED)
      + count(HealthConditionKind.JOB_PAUSED);
  }

  private int count(HealthConditionKind kind) {
    return has(kind) ? 1 : 0;
  }

  /** Returns the detail of a condition; empty if the condition is not active. */
  public String detail(HealthConditionKind kind, String subject) {
    return details.getOrDefault(kind, Map.of()).getOrDefault(subject, "");
  }

  public List<String> subjects(HealthConditionKind kind) {
    return List.copyOf(details.getOrDefault(kind, Map.of()).keySet());
  }

  /** All active conditions, the most urgent first. Each change creates a new list. Thread-safe. */
  public List<NodeCondition> all() {
    return all;
  }

  /** What an operator should know first, in one sentence; empty if there is nothing. */
  public String note(boolean knowsLeader) {
    if (isNormal()) {
      return "";
    }
    List<String> parts = new ArrayList<>();
    details.forEach((kind, bySubject) -> {
      boolean shown = switch (kind.note) {
        case NONE -> false;
        case HEADLINE -> parts.isEmpty();
        case ALWAYS -> true;
        case CAUSE -> !parts.isEmpty() && !knowsLeader;
      };
      bySubject.entrySet().stream().limit(shown ? MAX_CAUSES_IN_NOTE : 0).forEach(each -> parts.add(
        kind.note == HealthConditionKind.Note.CAUSE && !each.getKey().isEmpty() ? each.getKey() + ": " + each.getValue()
          : each.getValue()));
    });
    return String.join("; ", parts);
  }
}
