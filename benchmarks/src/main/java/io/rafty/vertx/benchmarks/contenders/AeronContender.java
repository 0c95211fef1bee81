package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.benchmarks.machine.Scratch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Aeron Cluster over UDP, with all members in this process. {@link AeronMember} has the settings. */
final class AeronContender implements Contender {

  /**
   * Agrona needs the first option. The other options save time: they turn off bounds checks, and poll all sockets with
   * one system call.
   */
  static final List<String> JVM = List.of("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
    "-Dagrona.disable.bounds.checks=true", "-Dorg.agrona.transport.iteration.threshold=0");

  /**
   * The ports lie below the system's ephemeral range. A sending socket could otherwise take a port before the member
   * binds it.
   */
  private static final int FIRST_PORT = 20_000;
  private static final int PORT_RANGE_SIZE = 10_000;

  /** Each member has endpoints for ingress, consensus, the log, catch-up and the archive. */
  private static final int ENDPOINTS_PER_MEMBER = 5;

  private final List<List<String>> endpoints = new ArrayList<>();
  private final AtomicBoolean closing = new AtomicBoolean();
  private final Thread atExit = new Thread(this::deleteBuffers);
  private volatile Optional<Scratch> buffers = Optional.empty();

  @Override
  public Server start(int number, Setup setup) {
    if (endpoints.isEmpty()) {
      Iterator<Integer> ports = IntStream.range(0, PORT_RANGE_SIZE)
        .map(i -> FIRST_PORT + (setup.ports().get(0) + i) % PORT_RANGE_SIZE)
        .filter(AeronContender::isFree).limit((long) ENDPOINTS_PER_MEMBER * setup.nodes()).boxed().toList().iterator();
      setup.ports().forEach(member ->
        endpoints.add(IntStream.range(0, ENDPOINTS_PER_MEMBER).mapToObj(i -> Setup.HOST + ":" + ports.next())
          .toList()));
      buffers = Optional.of(new Scratch(setup.folder()).inMemory());
      Runtime.getRuntime().addShutdownHook(atExit);
    }
    String members = IntStream.range(0, setup.nodes()).mapToObj(id -> id + "," + String.join(",", endpoints.get(id)))
      .collect(Collectors.joining("|"));
    return new AeronMember(number, members, endpoints.get(number).get(ENDPOINTS_PER_MEMBER - 1), setup.folderOf(number),
      buffers.orElseThrow().path().resolve(Setup.id(number)), closing);
  }

  private static boolean isFree(int port) {
    try (DatagramSocket socket = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (SocketException taken) {
      return false;
    }
  }

  private void deleteBuffers() {
    try {
      if (buffers.isPresent()) {
        buffers.get().close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(atExit);
    deleteBuffers();
  }
}
