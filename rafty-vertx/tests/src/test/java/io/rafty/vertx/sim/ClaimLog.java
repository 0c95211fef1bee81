package io.rafty.vertx.sim;

import io.rafty.vertx.StateMachine;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The claims of periodic jobs that have succeeded in a simulated cluster, with their cluster time. */
public final class ClaimLog {

  public record Claim(String map, long clusterMillis, long token) {
  }

  /** The claims, by their log index. */
  private final Map<Long, Claim> claims = new TreeMap<>();

  public static Command withoutLimits(Buffer bytes) {
    Command command = Command.decode(bytes);
    return command instanceof Command.Limited limited ? limited.command() : command;
  }

  /** False for a write to the records of the jobs. */
  public static boolean isClaim(Command.Put put) {
    return !put.map().equals("job/");
  }

  public static long token(Command.Put claim) {
    return Long.parseLong(claim.value().toString().split(" ")[0]);
  }

  /** The claims of one job, in order. A claim that was shortened appears again, with the same token. */
  public List<Claim> of(String job) {
    return claims.values().stream().filter(claim -> claim.map().equals("job/" + job)).toList();
  }

  /** Creates the state machine of one server. */
  public StateMachine newMachine() {
    return new Recorder();
  }

  private final class Recorder extends WatchedSharedMachine {

    private Recorder() {
      super(SharedStateMachine.create());
    }

    @Override
    public Future<Buffer> apply(long index, long clusterMillis, Buffer bytes) {
      Command command = withoutLimits(bytes);
      return super.apply(index, clusterMillis, bytes).onSuccess(answer -> {
        SharedReply reply = SharedReply.decode(answer);
        if (command instanceof Command.Put put && isClaim(put) && reply.status() == SharedReply.Status.OK) {
          claims.put(index, new Claim(put.map(), clusterMillis, token(put)));
        }
      });
    }
  }
}
