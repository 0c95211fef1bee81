package io.rafty.vertx.spi;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.ScopedCommand;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;

/**
 * The interface of a node for transports, such as {@link io.rafty.vertx.http.RaftRouter}, which pass on the requests of
 * other servers and of remote clients. Not for applications. May be called from any thread.
 */
public interface RaftEndpoint extends RaftRequests {

  /**
   * Carries out the commands of a batch in their order, each as {@link #command} does.
   *
   * @param responses gets one outcome for each command, on the node's thread
   * @return completes when the commands have begun. Fails with {@link io.rafty.vertx.RejectedException} only if none of
   *     them has begun
   */
  Future<Void> commands(CommandBatchRequest batch, Handler<CommandBatchResponse> responses);

  /**
   * Applies a command of a client that finds the leader itself.
   *
   * @param machine the name of the state machine; empty for the one without a name
   * @return as {@link RaftNode#request(String, long, Buffer)}, but fails at once if no leader is known
   */
  Future<Buffer> request(String machine, ClientCommand command);

  /**
   * Applies a command whose idempotency key belongs to one caller.
   *
   * @param machine the name of the state machine; empty for the one without a name
   * @return as {@link RaftNode#request(String, long, Buffer)}
   */
  Future<Buffer> request(String machine, ScopedCommand command);

  /**
   * Answers a query of a client that finds the leader itself.
   *
   * @param machine      the name of the state machine; empty for the one without a name
   * @param maxAgeMillis as for {@link RaftNode#readStale}; 0 for {@link RaftNode#read}
   * @return as those methods, but fails at once if no leader is known
   */
  Future<Buffer> read(String machine, Buffer query, long maxAgeMillis);

  /**
   * Tells the node that a connection from another server, over which messages had arrived, is broken. This is only a
   * hint. If that server was the leader, the node soon asks the other members whether they have lost it too, instead of
   * waiting for the election timeout. A wrong hint costs a few messages. Does nothing on a node that does not run.
   *
   * @param serverId the id of the other server, as its messages named it
   */
  void disconnected(String serverId);
}
