package io.rafty.vertx.internal.server;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * TLS of the JDK that reports each connection before its handshake. Vert.x reports it only afterwards, so silent
 * connections would not count.
 */
final class EarlyTls extends JdkSSLEngineOptions {

  private final UnaryOperator<Runnable> arrived;

  /**
   * TLS for one port.
   *
   * @param arrived called with a task that closes the new connection; returns a task that runs when the handshake has
   *                ended, successfully or not. Both are called on the event loop of the connection
   */
  EarlyTls(UnaryOperator<Runnable> arrived) {
    this.arrived = arrived;
  }

  @Override
  public EarlyTls copy() {
    return new EarlyTls(arrived);
  }

  @Override
  public SslContextFactory sslContextFactory() {
    return new DefaultSslContextFactory(SslProvider.JDK, false) {

      @Override
      public SslContext create() throws SSLException {
        return new ReportingContext(super.create());
      }
    };
  }

  /** Creates the TLS handler of each connection. */
  private final class ReportingContext extends DelegatingSslContext {

    private ReportingContext(SslContext jdk) {
      super(jdk);
    }

    @Override
    protected void initEngine(SSLEngine engine) {
      // the context has configured it already
    }

    @Override
    protected SslHandler newHandler(ByteBufAllocator buffers, boolean startTls, Executor tasks) {
      return handler(newEngine(buffers), startTls, tasks);
    }

    @Override
    protected SslHandler newHandler(ByteBufAllocator buffers, String host, int port, boolean startTls, Executor tasks) {
      return handler(newEngine(buffers, host, port), startTls, tasks);
    }

    private SslHandler handler(SSLEngine engine, boolean startTls, Executor tasks) {
      return new SslHandler(engine, startTls, tasks) {
        @Override
        public void handlerAdded(ChannelHandlerContext context) throws Exception {
          super.handlerAdded(context);
          Runnable over = arrived.apply(context::close);
          handshakeFuture().addListener(end -> over.run());
        }
      };
    }
  }
}
