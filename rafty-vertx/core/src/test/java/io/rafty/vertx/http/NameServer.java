package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.parsetools.RecordParser;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A name server on the loopback, whose records a test changes. They may be cached for an hour. */
final class NameServer implements AutoCloseable {

  static final int SERVER_FAILURE = 2;
  static final int REFUSED = 5;
  static final int NO_ANSWER = -1;
  static final int TYPE_A = 1;
  static final int TYPE_AAAA = 28;

  private static final int HEADER = 12;
  private static final int TYPE_CNAME = 5;
  private static final int NO_SUCH_NAME = 3;

  final Map<String, String> aliases = new ConcurrentHashMap<>();
  final AtomicInteger questions = new AtomicInteger();
  volatile boolean failing;
  volatile boolean silent;
  /** Whether answers need TCP. */
  volatile boolean truncating;
  /** Whether TCP connections are closed at once. A truncated answer then has records. */
  volatile boolean withoutTcp;
  /** Whether a question that offers to take a large packet gets all of its answer over UDP. */
  volatile boolean largePackets;
  /** Whether an alias comes without the addresses of its target. */
  volatile boolean bareAliases;
  /** Names with this ending get that code, for questions of these types. */
  volatile String brokenZone = " ";
  volatile int brokenCode = SERVER_FAILURE;
  volatile List<Integer> brokenTypes = List.of(TYPE_A, TYPE_AAAA);

  private final Set<Integer> askers = ConcurrentHashMap.newKeySet();
  private final List<NameServer> neighbours = new ArrayList<>();
  private final Vertx vertx = Vertx.vertx();
  private final DatagramSocket socket;
  private final Map<String, List<InetAddress>> records = new ConcurrentHashMap<>();

  NameServer() {
    this(HttpWorld.LOOPBACK, 0);
  }

  NameServer(String host, int port) {
    // a port that is free for TCP is nearly always free for UDP, but not the other way round
    int chosen = await(vertx.createNetServer().connectHandler(this::serve).listen(port, host)).actualPort();
    socket = vertx.createDatagramSocket();
    await(socket.handler(packet -> {
      askers.add(packet.sender().port());
      answer(packet.data(), truncating && !(largePackets && packet.data().getShort(HEADER - 2) > 0))
        .ifPresent(answer -> socket.send(answer, packet.sender().port(), packet.sender().host()));
    }).listen(chosen, host));
  }

  /** Another server, which knows no name, and is closed with this one. */
  NameServer neighbour() {
    neighbours.add(new NameServer());
    return neighbours.get(neighbours.size() - 1);
  }

  String address() {
    return HttpWorld.address(socket.localAddress().port());
  }

  /** How many of the sockets that have asked over UDP are still open. */
  long openSockets() {
    return askers.stream().filter(port -> {
      try {
        new java.net.DatagramSocket(new InetSocketAddress(HttpWorld.LOOPBACK, port)).close();
        return false;
      } catch (SocketException taken) {
        return true;
      }
    }).count();
  }

  private void serve(NetSocket stream) {
    if (withoutTcp) {
      stream.handler(question -> stream.close());
      return;
    }
    RecordParser parser = RecordParser.newFixed(2, stream);
    parser.exceptionHandler(reset -> { }).handler(piece -> {
      parser.fixedSizeMode(piece.length() == 2 ? piece.getUnsignedShort(0) : 2);
      Optional.of(piece).filter(question -> question.length() > 2).flatMap(question -> answer(question, false))
        .ifPresent(answer -> stream.write(Buffer.buffer().appendUnsignedShort(answer.length()).appendBuffer(answer)));
    });
  }

  void publish(String name, String... addresses) {
    records.put(name, Stream.of(addresses).map(each -> new InetSocketAddress(each, 0).getAddress()).toList());
  }

  void withdraw(String name) {
    records.remove(name);
  }

  /** The settings of a pod that has only this name server. */
  AddressResolverOptions settings() {
    return new AddressResolverOptions().addServer(address())
      .setSearchDomains(List.of("shop.svc", "svc")).setNdots(5).setHostsValue(Buffer.buffer());
  }

  Vertx pod() {
    return Vertx.vertx(new VertxOptions().setAddressResolverOptions(settings()));
  }

  private Optional<Buffer> answer(Buffer question, boolean truncated) {
    questions.incrementAndGet();
    List<String> labels = new ArrayList<>();
    int end = HEADER;
    while (question.getByte(end) != 0) {
      labels.add(question.getString(end + 1, end + 1 + question.getByte(end)));
      end += 1 + question.getByte(end);
    }
    int type = question.getUnsignedShort(end + 1);
    String asked = String.join(".", labels).toLowerCase(Locale.ROOT);
    String name = aliases.getOrDefault(asked, asked);
    List<Buffer> found = new ArrayList<>();
    if (!name.equals(asked)) {
      found.add(entry(asked, TYPE_CNAME, encoded(name)));
    }
    records.getOrDefault(name, List.of()).stream().map(InetAddress::getAddress)
      .filter(bytes -> type == (bytes.length == 4 ? TYPE_A : TYPE_AAAA) && (name.equals(asked) || !bareAliases))
      .forEach(bytes -> found.add(entry(name, type, Buffer.buffer(bytes))));
    int code = failing ? SERVER_FAILURE : asked.endsWith(brokenZone) && brokenTypes.contains(type) ? brokenCode
      : records.containsKey(name) || (bareAliases && !name.equals(asked)) ? 0 : NO_SUCH_NAME;
    if (silent || code == NO_ANSWER) {
      return Optional.empty();
    }
    found.removeIf(any -> (truncated && !withoutTcp) || code != 0);
    Buffer answer = Buffer.buffer().appendUnsignedShort(question.getUnsignedShort(0))
      .appendUnsignedShort(0x8180 | (truncated && code == 0 ? 0x200 : code))
      .appendUnsignedShort(1).appendUnsignedShort(found.size()).appendInt(0)
      .appendBuffer(question, HEADER, end + 5 - HEADER);
    found.forEach(answer::appendBuffer);
    return Optional.of(answer);
  }

  private static Buffer entry(String name, int type, Buffer data) {
    return encoded(name).appendUnsignedShort(type).appendUnsignedShort(1).appendInt(3600)
      .appendUnsignedShort(data.length()).appendBuffer(data);
  }

  private static Buffer encoded(String name) {
    Buffer out = Buffer.buffer();
    for (String label : name.split("\\.", -1)) {
      out.appendByte((byte) label.length()).appendString(label);
    }
    return out.appendByte((byte) 0);
  }

  @Override
  public void close() {
    neighbours.forEach(NameServer::close);
    await(vertx.close());
  }
}
