package io.rafty.vertx.benchmarks.contenders;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * SOFAJRaft rejects commands at a follower, and leaves their forwarding to the application. This class does that with
 * the library's own RPC. All commands that are waiting share one request and one response, and each becomes its own
 * entry in the log. It does not detect duplicates, and keeps no order between requests.
 *
 * <p>The library only has serializers for its own messages, so the commands travel as the data of a {@link
 * GetFileResponse}, which the library never sends as a request.
 */
final class SofaForwarder implements AutoCloseable {

  private static final long TIMEOUT_MILLIS = 10_000;

  /** Bolt rejects a request while its connection has 512 KiB to write. */
  private static final int MAX_BATCH_BYTES = 256 << 10;

  private record Waiting(ByteString command, Answer answer) {
  }

  private final Node node;
  private final RpcClient client = RpcFactoryHelper.rpcFactory().createRpcClient();
  private final BlockingQueue<Waiting> queue = new LinkedBlockingQueue<>();
  private final Thread sender = Thread.ofPlatform().daemon().name("forwards to the leader").unstarted(this::sendAll);

  SofaForwarder(Node node) {
    this.node = node;
    client.init(new RpcOptions());
    sender.start();
  }

  Request writes(byte[] command) {
    ByteString bytes = ByteString.copyFrom(command);
    return answer -> queue.add(new Waiting(bytes, answer));
  }

  private void sendAll() {
    try {
      while (true) {
        Waiting first = queue.take();
        List<Waiting> batch = new ArrayList<>(List.of(first));
        queue.drainTo(batch, MAX_BATCH_BYTES / (Integer.BYTES + first.command().size()));
        send(batch);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(List<Waiting> batch) throws InterruptedException {
    PeerId leader = node.getLeaderId();
    if (leader == null) {
      complete(batch, null, new IllegalStateException("there is no leader"));
      return;
    }
    ByteBuffer data = ByteBuffer.allocate(batch.stream().mapToInt(each -> Integer.BYTES + each.command().size()).sum());
    batch.forEach(each -> each.command().copyTo(data.putInt(each.command().size())));
    GetFileResponse request =
      GetFileResponse.newBuilder().setEof(true).setData(UnsafeByteOperations.unsafeWrap(data.array())).build();
    try {
      client.invokeAsync(leader.getEndpoint(), request, (response, failure) -> complete(batch, response, failure),
        TIMEOUT_MILLIS);
    } catch (RemotingException e) {
      complete(batch, null, e);
    }
  }

  private static void complete(List<Waiting> batch, @Nullable Object response, @Nullable Throwable failure) {
    if (response instanceof ErrorResponse status && status.getErrorCode() == 0) {
      batch.forEach(each -> each.answer().answered());
    } else {
      Throwable cause = failure == null ? new IllegalStateException("the leader responded " + response) : failure;
      batch.forEach(each -> each.answer().failed(cause));
    }
  }

  @Override
  public void close() {
    sender.interrupt();
    client.shutdown();
  }

  /** The leader's side. It responds when all commands of a request have ended, with the code of any failure. */
  record Receiver(Node node) implements RpcProcessor<GetFileResponse> {

    @Override
    public String interest() {
      return GetFileResponse.class.getName();
    }

    @Override
    public void handleRequest(RpcContext rpc, GetFileResponse request) {
      List<ByteBuffer> commands = new ArrayList<>();
      ByteBuffer data = request.getData().asReadOnlyByteBuffer();
      while (data.hasRemaining()) {
        byte[] command = new byte[data.getInt()];
        data.get(command);
        commands.add(ByteBuffer.wrap(command));
      }
      AtomicInteger open = new AtomicInteger(commands.size());
      AtomicInteger errorCode = new AtomicInteger();
      for (ByteBuffer command : commands) {
        node.apply(new Task(command, status -> {
          if (!status.isOk()) {
            errorCode.set(status.getCode());
          }
          if (open.decrementAndGet() == 0) {
            rpc.sendResponse(ErrorResponse.newBuilder().setErrorCode(errorCode.get()).build());
          }
        }));
      }
    }
  }
}
