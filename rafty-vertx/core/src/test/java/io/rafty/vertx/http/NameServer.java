package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramPacket;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.dns.AddressResolverOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A name server on the loopback, whose records a test changes. They may be cached for an hour. */
final class NameServer implements AutoCloseable {

  private static final int HEADER = 12;
  private static final int TYPE_A = 1;
  private static final int TYPE_CNAME = 5;
  private static final int TYPE_AAAA = 28;
  private static final int SERVER_FAILURE = 2;
  private static final int NO_SUCH_NAME = 3;

  final Map<String, String> aliases = new ConcurrentHashMap<>();
  final AtomicInteger questions = new AtomicInteger();
  volatile boolean failing;
  volatile boolean silent;

  private final Vertx vertx = Vertx.vertx();
  private final DatagramSocket socket = vertx.createDatagramSocket();
  private final Map<String, List<InetAddress>> records = new ConcurrentHashMap<>();

  NameServer() {
    await(socket.handler(this::answer).listen(0, HttpWorld.LOOPBACK));
  }

  void publish(String name, String... addresses) {
    records.put(name, Stream.of(addresses).map(each -> new InetSocketAddress(each, 0).getAddress()).toList());
  }

  void withdraw(String name) {
    records.remove(name);
  }

  /** The settings of a pod that has only this name server. */
  AddressResolverOptions settings() {
    return new AddressResolverOptions().addServer(HttpWorld.address(socket.localAddress().port()))
      .setSearchDomains(List.of("shop.svc", "svc")).setNdots(5).setHostsValue(Buffer.buffer());
  }

  Vertx pod() {
    return Vertx.vertx(new VertxOptions().setAddressResolverOptions(settings()));
  }

  private void answer(DatagramPacket packet) {
    questions.incrementAndGet();
    Buffer question = packet.data();
    List<String> labels = new ArrayList<>();
    int end = HEADER;
    while (question.getByte(end) != 0) {
      labels.add(question.getString(end + 1, end + 1 + question.getByte(end)));
      end += 1 + question.getByte(end);
    }
    int type = question.getUnsignedShort(end + 1);
    String asked = String.join(".", labels);
    String name = aliases.getOrDefault(asked, asked);
    List<Buffer> found = new ArrayList<>();
    if (!name.equals(asked)) {
      found.add(entry(asked, TYPE_CNAME, encoded(name)));
    }
    records.getOrDefault(name, List.of()).stream().map(InetAddress::getAddress)
      .filter(bytes -> !failing && type == (bytes.length == 4 ? TYPE_A : TYPE_AAAA))
      .forEach(bytes -> found.add(entry(name, type, Buffer.buffer(bytes))));
    Buffer answer = Buffer.buffer().appendUnsignedShort(question.getUnsignedShort(0))
      .appendUnsignedShort(0x8180 | (failing ? SERVER_FAILURE : records.containsKey(name) ? 0 : NO_SUCH_NAME))
      .appendUnsignedShort(1).appendUnsignedShort(found.size()).appendInt(0)
      .appendBuffer(question, HEADER, end + 5 - HEADER);
    found.forEach(answer::appendBuffer);
    if (!silent) {
      socket.send(answer, packet.sender().port(), packet.sender().host());
    }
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
    await(vertx.close());
  }
}
