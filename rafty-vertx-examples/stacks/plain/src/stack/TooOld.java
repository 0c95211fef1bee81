package stack;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.vertx.core.Vertx;
import java.util.List;

/** For Vert.x 4: starts it beside the jar of the cluster manager, and prints what the library's options say. */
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
