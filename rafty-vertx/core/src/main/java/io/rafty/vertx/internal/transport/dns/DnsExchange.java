package io.rafty.vertx.internal.transport.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.dns.AbstractDnsOptPseudoRrRecord;
import io.netty.handler.codec.dns.DatagramDnsQuery;
import io.netty.handler.codec.dns.DatagramDnsQueryEncoder;
import io.netty.handler.codec.dns.DatagramDnsResponseDecoder;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecordType;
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

/** One query to one name server. The socket is connected, so a closed port fails at once, without a timeout. */
@SuppressWarnings("FutureReturnValueIgnored")
final class DnsExchange extends SimpleChannelInboundHandler<DnsResponse> {

  /**
   * DENIAL is an authoritative NXDOMAIN, HEARSAY a non-authoritative one, and PART a truncated response. ZONE_ERROR is
   * a SERVFAIL, and ERROR any other error that the server has returned.
   */
  enum Kind { PLAIN, DENIAL, HEARSAY, PART, ZONE_ERROR, ERROR }

  /**
   * The response of a name server.
   *
   * @param trouble the error; empty if the server has returned the addresses, even if there are none
   * @param alias   the CNAME target that the server has returned instead of addresses, or empty
   */
  record Reply(List<InetAddress> addresses, String trouble, Kind kind, String alias) {

    Reply(String trouble, Kind kind) {
      this(List.of(), trouble, kind, "");
    }

    boolean denies() {
      return kind == Kind.DENIAL || kind == Kind.HEARSAY;
    }

    boolean answered() {
      return trouble.isEmpty() || kind == Kind.PART || kind == Kind.ZONE_ERROR || kind == Kind.ERROR;
    }
  }

  static final Reply SILENCE = new Reply("does not answer", Kind.PLAIN);
  private static final SecureRandom IDS = new SecureRandom();
  /** A UDP payload of this size is not fragmented on any network. */
  private static final int SAFE_PACKET_BYTES = 1232;
  private static final int MAX_PACKET_BYTES = 4096;

  private final int id = IDS.nextInt(1 << 16);
  private final DnsQuestion question;
  private final Promise<Reply> reply;

  private DnsExchange(DnsQuestion question, Promise<Reply> reply) {
    this.question = question;
    this.reply = reply;
  }

  /** Never fails. Gives up when {@code over} completes. */
  static Future<Reply> ask(ContextInternal context, InetSocketAddress server, DnsQuestion question, ResolvConf dns,
                           boolean tcp, Future<Void> over) {
    return send(context, server, question, dns, tcp, dns.has("edns0") ? SAFE_PACKET_BYTES : 0, over).compose(part -> {
      if (part.kind != Kind.PART || tcp) {
        return Future.succeededFuture(part);
      }
      // try a large UDP packet and TCP at the same time, because a firewall may drop either TCP or UDP fragments
      Promise<Reply> whole = context.promise();
      Future<Reply> large = send(context, server, question, dns, false, MAX_PACKET_BYTES, over);
      large.onSuccess(all -> {
        if (all.kind != Kind.PART && !all.addresses.isEmpty()) {
          whole.tryComplete(all);
        }
      });
      send(context, server, question, dns, true, 0, over).compose(all -> all.answered() ? Future.succeededFuture(all)
        : large.map(last -> !last.addresses.isEmpty() ? last : part.addresses.isEmpty() ? all : part))
        .onSuccess(whole::tryComplete);
      return whole.future();
    });
  }

  /** If {@code packet} is above 0, advertises it as the maximum UDP payload size (EDNS). */
  private static Future<Reply> send(ContextInternal context, InetSocketAddress server, DnsQuestion question,
                                    ResolvConf dns, boolean tcp, int packet, Future<Void> over) {
    DnsExchange call = new DnsExchange(question, context.promise());
    ChannelFuture socket = new Bootstrap().group(context.nettyEventLoop()).handler(call).channelFactory(tcp
      ? context.owner().transport().channelFactory(false) : context.owner().transport().datagramChannelFactory())
      .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(MAX_PACKET_BYTES)).connect(server);
    socket.addListener(connected -> {
      if (!connected.isSuccess()) {
        call.failed(connected.cause());
        return;
      }
      DnsQuery query = new DatagramDnsQuery(null, server, call.id).addRecord(DnsSection.QUESTION, question);
      if (packet > 0) {
        query.addRecord(DnsSection.ADDITIONAL, new AbstractDnsOptPseudoRrRecord(packet) { });
      }
      socket.channel().pipeline().addFirst(tcp ? new TcpDnsQueryEncoder() : new DatagramDnsQueryEncoder(),
          tcp ? new TcpDnsResponseDecoder() : new DatagramDnsResponseDecoder())
        .writeAndFlush(query.setRecursionDesired(dns.recursive()), socket.channel().voidPromise());
      call.reply.future().onComplete(ended -> socket.channel().close());
    });
    Runnable giveUp = () -> {
      if (call.reply.tryComplete(SILENCE)) {
        socket.cancel(false);
      }
    };
    over.onComplete(unwanted -> giveUp.run());
    // use a Netty timer, because a Vert.x timer would be cancelled with its verticle, and leave the socket open
    var timer = context.nettyEventLoop().schedule(giveUp, dns.timeout(), TimeUnit.MILLISECONDS);
    return call.reply.future().onComplete(ended -> timer.cancel(false));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext socket, DnsResponse response) throws UnknownHostException {
    if (response.id() != id || (response.count(DnsSection.QUESTION) > 0
      && !response.recordAt(DnsSection.QUESTION).name().equalsIgnoreCase(question.name()))) {
      return;
    }
    List<InetAddress> found = new ArrayList<>();
    String alias = "";
    for (int i = 0; i < response.count(DnsSection.ANSWER); i++) {
      if (response.recordAt(DnsSection.ANSWER, i) instanceof DnsRawRecord row && row.type().equals(question.type())) {
        found.add(InetAddress.getByAddress(ByteBufUtil.getBytes(row.content())));
      } else if (response.recordAt(DnsSection.ANSWER, i) instanceof DnsRawRecord row
        && row.type().equals(DnsRecordType.CNAME)) {
        alias = DefaultDnsRecordDecoder.decodeName(row.content());
      }
    }
    boolean knows = !found.isEmpty() || response.isAuthoritativeAnswer() || response.isRecursionAvailable();
    reply.tryComplete(response.isTruncated() ? new Reply(found, "answers only in part", Kind.PART, "")
      : response.code().equals(DnsResponseCode.NXDOMAIN)
      ? new Reply("", response.isAuthoritativeAnswer() ? Kind.DENIAL : Kind.HEARSAY)
      : !response.code().equals(DnsResponseCode.NOERROR) ? new Reply("answers " + response.code(),
        response.code().equals(DnsResponseCode.SERVFAIL) ? Kind.ZONE_ERROR : Kind.ERROR)
      : new Reply(found, knows ? "" : "refers to other name servers", Kind.PLAIN, found.isEmpty() ? alias : ""));
  }

  @Override
  public void channelInactive(ChannelHandlerContext socket) {
    reply.tryComplete(SILENCE);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext socket, Throwable cause) {
    failed(cause);
  }

  private void failed(Throwable cause) {
    reply.tryComplete(new Reply("cannot be asked (" + cause.getClass().getSimpleName() + ")", Kind.PLAIN));
  }
}
