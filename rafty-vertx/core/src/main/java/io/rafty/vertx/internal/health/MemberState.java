package io.rafty.vertx.internal.health;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Role;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/** The {@link NodeState} in a report. A field is empty if the member has not sent it, or if it is malformed. */
public final class MemberState {

  private final JsonObject json;

  MemberState(JsonObject json) {
    this.json = json;
  }

  public static MemberState of(NodeState state) {
    return new MemberState(state.toJson());
  }

  JsonObject toJson() {
    return json;
  }

  public Optional<String> id() {
    return Fields.text(json, "id");
  }

  public Optional<Role> role() {
    return Fields.constant(json, "role", List.of(Role.values()));
  }

  public boolean isLeader() {
    return role().equals(Optional.of(Role.LEADER));
  }

  public Optional<Long> term() {
    return Fields.number(json, "term");
  }

  public Optional<String> leader() {
    return Fields.text(json, "leader");
  }

  public Optional<Long> commitIndex() {
    return Fields.number(json, "commitIndex");
  }

  public Optional<Long> lastApplied() {
    return Fields.number(json, "lastApplied");
  }

  /** True if the state machine has applied the entry at this index. An entry that was skipped does not count. */
  public boolean hasApplied(long index) {
    return lastApplied().orElse(0L) >= index && Fields.list(json, "skipped", Number.class).orElse(List.of()).stream()
      .noneMatch(skipped -> skipped.longValue() == index);
  }

  public Optional<Boolean> running() {
    return Fields.flag(json, "running");
  }

  public Optional<String> note() {
    return Fields.text(json, "note");
  }

  public Optional<Configuration> configuration() {
    try {
      return Optional.of(Configuration.fromBuffer(json.toBuffer()));
    } catch (RuntimeException malformed) {
      return Optional.empty();
    }
  }
}
