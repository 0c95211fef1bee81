package stack;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;

/** Calls one server in the style that the argument names: rxjava, mutiny or virtual. */
public final class Styles {

  private Styles() {
  }

  public static void main(String[] args) {
    RaftVerticle raft = RaftVerticle.create(new RaftOptions().setNodeId("a").setPort(0),
      (index, command) -> Future.succeededFuture(command));
    Vertx vertx = Vertx.vertx();
    try {
      vertx.deployVerticle(raft).await();
      Buffer command = Buffer.buffer(args[0]);
      switch (args[0]) {
        case "rxjava" -> System.out.println(single(raft.node(), command).blockingGet());
        case "mutiny" -> System.out.println(uni(raft.node(), command).await().indefinitely());
        default -> vertx.deployVerticle(waiting(raft.node(), command),
          new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD)).await();
      }
    } finally {
      vertx.close().await();
    }
  }

  private static Single<Buffer> single(RaftNode node, Buffer command) {
    return Single.defer(() -> Single.fromCompletionStage(node.request(command).toCompletionStage()));
  }

  private static Uni<Buffer> uni(RaftNode node, Buffer command) {
    return Uni.createFrom().completionStage(() -> node.request(command).toCompletionStage());
  }

  private static Deployable waiting(RaftNode node, Buffer command) {
    return context -> {
      System.out.println(node.request(command).await() + " on a " + Thread.currentThread().getClass().getSimpleName());
      return Future.succeededFuture();
    };
  }
}
