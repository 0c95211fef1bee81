package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.internal.group.Fields;
import io.rafty.vertx.cluster.internal.group.Replica;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** The commands of the {@link Directory}, in JSON. Each may be repeated, or arrive late, without harm. */
public sealed interface Command {

  JsonObject toJson();

  default Future<Buffer> sendThrough(Replica<Directory> replica) {
    return replica.node().request(toJson().toBuffer());
  }

  /**
   * Lists a node, or renews its listing.
   *
   * @param epoch grows with each enrollment of the node; commands of earlier ones are ignored from now on
   */
  record Enroll(String nodeId, long epoch, String memberId, String address) implements Command {

    @Override
    public JsonObject toJson() {
      return JsonObject.of("do", "enroll", "node", nodeId, "epoch", epoch, "member", memberId, "address", address);
    }

    public static Enroll of(Fields json) {
      return new Enroll(json.text("node"), json.number("epoch"), json.text("member"), json.text("address"));
    }
  }

  /** A batch of changes. Batches are numbered within an epoch. */
  record Update(String nodeId, long epoch, long batch, List<Change> changes) implements Command {

    @Override
    public JsonObject toJson() {
      return JsonObject.of("do", "update", "node", nodeId, "epoch", epoch, "batch", batch,
        "changes", Fields.array(changes, Change::toJson));
    }
  }

  /** Takes out a node with all its registrations, unless it has enrolled again after that epoch. */
  record Remove(String nodeId, long epoch) implements Command {

    /** The epoch with which a closing node removes itself. */
    static final long CLOSED = Long.MAX_VALUE;

    @Override
    public JsonObject toJson() {
      return JsonObject.of("do", "remove", "node", nodeId, "epoch", epoch);
    }

    public static Remove of(Fields json) {
      return new Remove(json.text("node"), json.number("epoch"));
    }
  }

  /** Compares and sets the cluster's data group. */
  record Plan(DataPlan expected, DataPlan next) implements Command {

    @Override
    public JsonObject toJson() {
      return JsonObject.of("do", "plan", "expected", expected.toJson(), "next", next.toJson());
    }
  }

  static Command of(Fields json) {
    return switch (json.text("do")) {
      case "enroll" -> Enroll.of(json);
      case "update" -> new Update(json.text("node"), json.number("epoch"), json.number("batch"),
        json.list("changes", Change::of));
      case "remove" -> Remove.of(json);
      case "plan" -> new Plan(DataPlan.of(json.object("expected")), DataPlan.of(json.object("next")));
      default -> throw new IllegalArgumentException("unknown command '" + json.text("do") + "'");
    };
  }
}
