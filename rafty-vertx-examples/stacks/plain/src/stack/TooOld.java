package stack;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.vertx.core.Vertx;
import java.util.List;

/**
 * Starts Vert.x 4 with the cluster manager's jar on the class path. Then prints the errors with which the library's
 * option classes reject that version.
 */
public final class TooOld {

  private TooOld() {
  }

  public static void main(String[] args) {
    Vertx.vertx();
    System.out.println("Vert.x runs");
    for (Runnable use : List.<Runnable>of(RaftOptions::new, RaftClientOptions::new, RaftClusterOptions::new)) {
      try {
        use.run();
      } catch (IllegalStateException refusal) {
        System.out.println(refusal.getMessage());
      }
    }
    System.exit(0);
  }
}
