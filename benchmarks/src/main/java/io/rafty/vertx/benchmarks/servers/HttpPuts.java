package io.rafty.vertx.benchmarks.servers;

import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Puts over HTTP/1.1, with a lasting connection for each one that is outstanding. A complete HTTP client would take
 * from the servers about as much processor time as a put costs them. This one sends prepared bytes, has no thread of
 * its own, and reads only the status and the length of an answer.
 */
public final class HttpPuts implements Request {

  private static final int LONGEST_ANSWER = 8_192;
  private static final String LENGTH = "\r\ncontent-length:";
  private static final String EMPTY_LINE = "\r\n\r\n";

  private final InetSocketAddress server;
  private final List<byte[]> puts;
  private final Selector selector = Selector.open();
  private final Deque<Connection> idle = new ArrayDeque<>();
  private int next;

  public HttpPuts(int port, List<HttpCall> puts) throws IOException {
    this.server = new InetSocketAddress(Setup.HOST, port);
    this.puts = puts.stream().map(HttpCall::bytes).toList();
  }

  private final class Connection {

    private final SocketChannel channel = SocketChannel.open(server);
    private final ByteBuffer received = ByteBuffer.allocate(LONGEST_ANSWER);
    private Optional<Answer> waiting = Optional.empty();

    Connection() throws IOException {
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false)
        .register(selector, SelectionKey.OP_READ, this);
    }

    void send(byte[] put, Answer answer) {
      waiting = Optional.of(answer);
      try {
        if (channel.write(ByteBuffer.wrap(put)) < put.length) {
          throw new IOException("an idle connection did not take " + put.length + " bytes");
        }
      } catch (IOException e) {
        end(e);
      }
    }

    void read() {
      try {
        if (!received.hasRemaining() || channel.read(received) < 0) {
          throw new IOException("the connection was closed, or an answer has more than " + LONGEST_ANSWER + " bytes");
        }
        String text = new String(received.array(), 0, received.position(), StandardCharsets.ISO_8859_1);
        if (complete(text)) {
          if (!text.startsWith("HTTP/1.1 2")) {
            throw new IOException(text);
          }
          waiting.ifPresent(Answer::answered);
          waiting = Optional.empty();
          received.clear();
          idle.push(this);
        }
      } catch (IOException e) {
        end(e);
      }
    }

    private void end(IOException cause) {
      idle.remove(this);
      try {
        channel.close();
      } catch (IOException e) {
        cause.addSuppressed(e);
      }
      waiting.ifPresent(answer -> answer.failed(cause));
    }
  }

  static boolean complete(String answer) {
    int end = answer.indexOf(EMPTY_LINE);
    if (end < 0) {
      return false;
    }
    String head = answer.substring(0, end + EMPTY_LINE.length()).toLowerCase(Locale.ROOT);
    int at = head.indexOf(LENGTH);
    if (at >= 0) {
      int length = Integer.parseInt(head.substring(at + LENGTH.length(), head.indexOf('\r', at + 1)).strip());
      return answer.length() >= head.length() + length;
    }
    return !head.contains("chunked") || answer.indexOf("\r\n0\r\n", end) >= 0 && answer.endsWith(EMPTY_LINE);
  }

  @Override
  public void make(Answer answer) {
    next = (next + 1) % puts.size();
    try {
      (idle.isEmpty() ? new Connection() : idle.pop()).send(puts.get(next), answer);
    } catch (IOException e) {
      answer.failed(e);
    }
  }

  @Override
  public boolean receive(long nanos) {
    try {
      selector.select(key -> ((Connection) key.attachment()).read(), Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos)));
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try (selector) {
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
