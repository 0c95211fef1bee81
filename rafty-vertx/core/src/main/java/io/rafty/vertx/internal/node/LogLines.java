package io.rafty.vertx.internal.node;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Printable;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftEvent.ConfigurationChanged;
import io.rafty.vertx.RaftEvent.LeaderChanged;
import io.rafty.vertx.RaftEvent.RoleChanged;
import io.rafty.vertx.RaftEvent.StateMachineFailed;
import io.rafty.vertx.Role;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.Env.Level;
import io.rafty.vertx.internal.util.Failures;
import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Writes events of a node to the log, one line each: {@code key=value} pairs with node, group and term. Contents of
 * commands and results are never logged.
 */
public final class LogLines {

  private static final String NO_GROUP = "default";
  /** With more members than this, learners are only counted. */
  private static final int MOST_NAMED = 12;

  private final Env env;
  private final String nodeId;
  private final String group;
  private final boolean quiet;
  private final Set<String> advised;
  private long term;
  private boolean running;
  private Role role = Role.LEARNER;
  private String note = NodeState.NOT_STARTED;

  /** If {@code quiet}, all but failures, disks and keys is logged at DEBUG. */
  public LogLines(Env env, String nodeId, String group, boolean quiet) {
    this(env, nodeId, group, quiet, new HashSet<>());
  }

  /** {@code advised} has the texts that {@link #adviseOnce} has logged, and may be shared by several nodes. */
  public LogLines(Env env, String nodeId, String group, boolean quiet, Set<String> advised) {
    this.advised = advised;
    this.quiet = quiet;
    this.env = env;
    this.nodeId = nodeId;
    this.group = group.isEmpty() ? NO_GROUP : group;
  }

  /** The state has changed. Called before the events that result from the change. */
  public void changed(NodeState state) {
    boolean stopped = running && !state.running();
    term = state.term();
    running = state.running();
    if (!state.note().equals(note)) {
      note = state.note();
      // A node that stops reports the same text in its Stopped event.
      if (!note.isEmpty() && !stopped) {
        write(unlessQuiet(state.running() ? Level.INFO : Level.WARNING),
          "Note", new JsonObject().put("note", note));
      }
    }
  }

  public void happened(RaftEvent event) {
    JsonObject details = event instanceof ConfigurationChanged changed ? members(changed.configuration())
      : event.details();
    details.remove("term");
    if (event instanceof StateMachineFailed failed) {
      env.log(Level.ERROR, line("StateMachineFailed", details), Optional.of(failed.cause()));
      return;
    }
    boolean routine = event instanceof LeaderChanged changed && changed.leaderId().isEmpty();
    if (event instanceof RoleChanged changed) {
      routine = changed.role() == role && role != Role.LEADER;
      role = changed.role();
    }
    write(unlessQuiet(routine ? Level.DEBUG : Level.INFO), event.getClass().getSimpleName(), details);
  }

  /** Logs the event of a condition that holds, or has ended. */
  public void condition(RaftEvent event, HealthConditionKind.Log log, boolean holds) {
    Level level = holds && log != HealthConditionKind.Log.INFO ? Level.WARNING : Level.INFO;
    write(log == HealthConditionKind.Log.ALARM ? level : unlessQuiet(level), event.getClass().getSimpleName(),
      event.details());
  }

  private Level unlessQuiet(Level level) {
    return quiet ? Level.DEBUG : level;
  }

  /** The node has stopped itself. */
  public void failed(Throwable cause) {
    env.log(Level.ERROR, line("Failed", new JsonObject().put("why", Failures.message(cause))),
      Optional.of(cause));
  }

  /** Reports a problem that does not stop the node. */
  public void trouble(String what, Throwable cause) {
    env.log(Level.WARNING, line("Trouble", new JsonObject().put("what", what)), Optional.of(cause));
  }

  /** Tells what a node is doing, if neither its state nor an event shows that. */
  public void inform(String what) {
    write(unlessQuiet(Level.INFO), "Note", new JsonObject().put("note", what));
  }

  /** Names a mistake of the application. */
  public void advise(String what) {
    write(unlessQuiet(Level.WARNING), "Advice", new JsonObject().put("what", what));
  }

  /** Logs advice about the application's code, unless a node of this server has already logged it. */
  public void adviseOnce(String what) {
    if (advised.add(what)) {
      advise(what);
    }
  }

  /** Logs advice from a thread that is not the node's, and so does not know its term. */
  public void adviseFromOtherThread(String what) {
    new LogLines(env, nodeId, group, false).advise(what);
  }

  /** Logs advice to the operator about a server that has no node yet. */
  public static void advise(Env env, String nodeId, String what) {
    new LogLines(env, nodeId, "", false).advise(what);
  }

  private void write(Level level, String event, JsonObject details) {
    env.log(level, line(event, details), Optional.empty());
  }

  private String line(String event, JsonObject details) {
    StringBuilder line = new StringBuilder("node=").append(quoted(nodeId)).append(" group=").append(group)
      .append(" term=").append(term).append(" event=").append(event);
    for (Map.Entry<String, Object> detail : details) {
      line.append(' ').append(detail.getKey()).append('=').append(quoted(String.valueOf(detail.getValue())));
    }
    return line.toString();
  }

  private static JsonObject members(Configuration configuration) {
    List<Member> all = configuration.members();
    List<Member> named = all.stream().filter(member -> all.size() <= MOST_NAMED || member.role().votes()).toList();
    JsonObject details = new JsonObject()
      .put("members", named.stream().map(LogLines::member).collect(Collectors.joining(" ")));
    return named.size() == all.size() ? details : details.put("learners", all.size() - named.size());
  }

  private static String member(Member member) {
    return member.id() + "@" + member.address() + ":" + member.role().name().toLowerCase(Locale.ROOT);
  }

  /** Quotes a value from outside, so that it cannot look like another line or another key. */
  private static String quoted(String value) {
    String text = Failures.shorten(value);
    boolean plain = text.chars().allMatch(each -> each > ' ' && each < 127 && each != '"' && each != '=')
      && !text.isEmpty();
    if (plain) {
      return text;
    }
    return Printable.of('"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
  }
}
