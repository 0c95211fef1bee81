package io.rafty.vertx.http.names;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.dns.AbstractDnsOptPseudoRrRecord;
import io.netty.handler.codec.dns.DatagramDnsQuery;
import io.netty.handler.codec.dns.DatagramDnsQueryEncoder;
import io.netty.handler.codec.dns.DatagramDnsResponseDecoder;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.handler.codec.dns.TcpDnsQueryEncoder;
import io.netty.handler.codec.dns.TcpDnsResponseDecoder;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One question to one name server. Its socket is connected, so a server that is not there costs no timeout. */
@SuppressWarnings("FutureReturnValueIgnored")
final class DnsCall extends SimpleChannelInboundHandler<DnsResponse> {

  /** {@code trouble} is empty if the server has said which addresses there are, even if there is none. */
  record Reply(List<InetAddress> addresses, String trouble) {

    boolean answered() {
      return trouble.isEmpty() || trouble.startsWith("answers");
    }
  }

  static final Reply NONE = new Reply(List.of(), "");
  static final Reply SILENCE = new Reply(List.of(), "does not answer");
  private static final Reply TRUNCATED = new Reply(List.of(), "answers only in part");
  private static final SecureRandom IDS = new SecureRandom();
  private static final int LARGEST_PACKET = 1232;

  private final int id = IDS.nextInt(1 << 16);
  private final DnsQuestion question;
  private final Promise<Reply> reply;

  private DnsCall(DnsQuestion question, Promise<Reply> reply) {
    this.question = question;
    this.reply = reply;
  }

  /** Never fails. */
  static Future<Reply> ask(ContextInternal context, InetSocketAddress server, DnsQuestion question, ResolvConf dns,
                           boolean tcp) {
    DnsCall call = new DnsCall(question, context.promise());
    ChannelFuture socket = new Bootstrap().group(context.nettyEventLoop()).handler(call).channelFactory(tcp
      ? context.owner().transport().channelFactory(false) : context.owner().transport().datagramChannelFactory())
      .connect(server);
    socket.addListener(connected -> {
      if (!connected.isSuccess()) {
        call.failed(connected.cause());
        return;
      }
      DnsQuery query = new DatagramDnsQuery(null, server, call.id).addRecord(DnsSection.QUESTION, question);
      if (dns.has("edns0")) {
        query.addRecord(DnsSection.ADDITIONAL, new AbstractDnsOptPseudoRrRecord(LARGEST_PACKET) { });
      }
      socket.channel().pipeline().addFirst(tcp ? new TcpDnsQueryEncoder() : new DatagramDnsQueryEncoder(),
          tcp ? new TcpDnsResponseDecoder() : new DatagramDnsResponseDecoder())
        .writeAndFlush(query.setRecursionDesired(dns.recursive()), socket.channel().voidPromise());
      call.reply.future().onComplete(over -> socket.channel().close());
    });
    // not a timer of Vert.x, which would end with its verticle, and leave the socket open
    var timer = context.nettyEventLoop().schedule(() -> call.reply.tryComplete(SILENCE) && socket.cancel(false),
      dns.timeout(), TimeUnit.MILLISECONDS);
    return call.reply.future().onComplete(over -> timer.cancel(false)).compose(reply -> reply.equals(TRUNCATED) && !tcp
      ? ask(context, server, question, dns, true) : Future.succeededFuture(reply));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext socket, DnsResponse response) throws UnknownHostException {
    if (response.id() != id || (response.count(DnsSection.QUESTION) > 0
      && !response.recordAt(DnsSection.QUESTION).name().equalsIgnoreCase(question.name()))) {
      return;
    }
    List<InetAddress> found = new ArrayList<>();
    for (int i = 0; i < response.count(DnsSection.ANSWER); i++) {
      if (response.recordAt(DnsSection.ANSWER, i) instanceof DnsRawRecord row && row.type().equals(question.type())) {
        found.add(InetAddress.getByAddress(ByteBufUtil.getBytes(row.content())));
      }
    }
    boolean knows = !found.isEmpty() || response.isAuthoritativeAnswer() || response.isRecursionAvailable();
    reply.tryComplete(response.isTruncated() ? TRUNCATED : response.code().equals(DnsResponseCode.NXDOMAIN) ? NONE
      : !response.code().equals(DnsResponseCode.NOERROR) ? new Reply(List.of(), "answers " + response.code())
      : new Reply(found, knows ? "" : "refers to other name servers"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext socket, Throwable cause) {
    failed(cause);
  }

  private void failed(Throwable cause) {
    reply.tryComplete(new Reply(List.of(), "cannot be asked (" + cause.getClass().getSimpleName() + ")"));
  }
}
