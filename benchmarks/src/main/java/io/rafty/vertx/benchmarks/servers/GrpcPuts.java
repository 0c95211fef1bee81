package io.rafty.vertx.benchmarks.servers;

import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;

/**
 * Puts to etcd over gRPC, as cheaply as its Java stack allows: grpc-java (as shaded for Ratis) with prepared
 * messages, answers that are not decoded, and one connection. jetcd makes the same call, and adds work to it.
 */
public final class GrpcPuts implements Request {

  private static final MethodDescriptor<byte[], byte[]> PUT = MethodDescriptor.newBuilder(new Bytes(), new Bytes())
    .setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("etcdserverpb.KV/Put").build();

  private final List<byte[]> puts = Product.KEYS.stream().map(GrpcPuts::putRequest).toList();
  private final ManagedChannel channel;
  private int next;

  public GrpcPuts(int port) {
    channel = NettyChannelBuilder.forAddress(new InetSocketAddress(Setup.HOST, port)).usePlaintext().directExecutor()
      .disableRetry().build();
  }

  private static byte[] putRequest(String key) {
    return UnknownFieldSet.newBuilder().mergeLengthDelimitedField(1, ByteString.copyFromUtf8(key))
      .mergeLengthDelimitedField(2, ByteString.copyFromUtf8(Product.VALUE)).build().toByteArray();
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {

    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream ignored) {
      return new byte[0];
    }
  }

  @Override
  public void make(Answer answer) {
    next = (next + 1) % puts.size();
    ClientCall<byte[], byte[]> call = channel.newCall(PUT, CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {
      @Override
      public void onClose(Status status, Metadata trailers) {
        if (status.isOk()) {
          answer.answered();
        } else {
          answer.failed(status.asException());
        }
      }
    }, new Metadata());
    call.request(2);
    call.sendMessage(puts.get(next));
    call.halfClose();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
