package io.rafty.vertx.examples;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;

/**
 * Servers of a replicated key-value store: five of them in this process, or one that forms a cluster with other
 * processes. {@code --help} lists the options.
 */
public final class KeyValueExample {

  private static final int FAILED = 1;
  private static final int MISUSED = 2;
  private static final int LOST = 3;
  private static final long STOP_SECONDS = 10;
  private static final long REDRAW_MILLIS = 200;
  private static final long PRINT_MILLIS = 1000;

  /** Fields, since an unreferenced logger loses its level. The class creates them on first use. */
  private static final class Loggers {

    static final List<Logger> QUIET = List.of(Logger.getLogger("io.netty"), Logger.getLogger("io.vertx"));

    /** On a terminal, the table shows what nodes would log. */
    static final Logger NODES = Logger.getLogger("io.rafty.vertx");
  }

  private KeyValueExample() {
  }

  /**
   * Starts the servers, and returns while they run. Ends the process with 2 if the command line is wrong, with 1 if a
   * server does not start, and with 3 when no server is left, so that a supervisor starts it again.
   */
  public static void main(String[] args) {
    LogFormat.install();
    Loggers.QUIET.forEach(logger -> logger.setLevel(Level.WARNING));
    // not System.out, from which Maven removes the codes that move the cursor
    PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, Charset.defaultCharset());
    int code = run(List.of(args), System.getenv(), out, System.err);
    if (code != 0) {
      System.exit(code);
    }
  }

  static int run(List<String> args, Map<String, String> environment, PrintStream out, PrintStream err) {
    ExampleOptions.empty(environment).forEach(name -> err.println(name + " is empty, so it counts as not set."));
    ExampleOptions options;
    try {
      options = ExampleOptions.parse(args, environment);
    } catch (UsageException e) {
      err.println(e.getMessage() + "\nTry --help.");
      return MISUSED;
    }
    if (options.help()) {
      out.print(ExampleOptions.USAGE);
      return 0;
    }
    options.warnings().forEach(err::println);
    boolean service = options.servers().size() == 1 && System.console() == null;
    Loggers.NODES.setLevel(service ? Level.INFO : Level.SEVERE);
    // no file is served from the class path, so Vert.x need not prepare a cache for them
    Vertx vertx = Vertx.vertx(new VertxOptions()
      .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
    try {
      ExampleServers servers = ExampleServers.start(vertx, options.servers(), options.metrics()).await();
      // a service only logs its events
      OptionalLong redraw = service ? OptionalLong.empty()
        : OptionalLong.of(show(vertx, servers, options.servers(), out));
      // on its own thread: the shutdown hook waits for the event loops
      servers.ended().onFailure(failure -> new Thread(() -> {
        err.println("No server is left: " + failure.getMessage());
        System.exit(LOST);
      }).start());
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(vertx, redraw, out)));
      if (service) {
        RaftOptions server = options.servers().get(0);
        Loggers.NODES.info("server '" + server.getNodeId() + "' serves clients at " + forClients(server)
          + ", and keeps its data in " + server.getDataFolder());
      }
      return 0;
    } catch (ExampleServers.StartFailure e) {
      err.println(e.getMessage());
    }
    vertx.close();
    return FAILED;
  }

  private static long show(Vertx vertx, ExampleServers servers, List<RaftOptions> options, PrintStream out) {
    out.println(welcome(options));
    boolean terminal = System.console() != null;
    LiveView view = new LiveView(terminal,
      options.stream().collect(Collectors.toMap(RaftOptions::getNodeId, RaftOptions::getAddress)));
    return vertx.setPeriodic(0, terminal ? REDRAW_MILLIS : PRINT_MILLIS, timer -> {
      out.print(view.next(servers.states()));
      out.flush();
    });
  }

  private static String welcome(List<RaftOptions> options) {
    String folders = options.stream().map(RaftOptions::getDataFolder).collect(Collectors.joining(", "));
    SecurityOptions tls = options.get(0).getSecurity();
    String own = tls.isClientPortOwn() ? "" : " --cert " + tls.getCertPath() + " --key " + tls.getKeyPath();
    String keys = tls.isTls() ? " --cacert " + tls.getTrustPath() + own : "";
    String secretFile = tls.getClientSecretPath().isEmpty() ? tls.getSecretPath() : tls.getClientSecretPath();
    String secret = secretFile.isEmpty() ? "" : " -H \"Authorization: Bearer $(head -1 " + secretFile + ")\"";
    return String.format(Locale.ROOT, """
      Try, in another terminal:
        curl -i%3$s -X PUT -d hello %1$s/kv/greeting
        curl -i%3$s %1$s/kv/greeting
        curl%3$s %1$s/status
      The cluster as a page: %1$s/cluster/
      Ctrl-C stops. The data stays in %2$s.
      """, (tls.isTls() ? "https://" : "http://") + forClients(options.get(0)), folders, keys + secret);
  }

  private static String forClients(RaftOptions options) {
    return options.getSecurity().isClientPortOwn() ? options.getAddress().replaceFirst(":\\d+$", ":"
      + options.getSecurity().getClientPort()) : options.getAddress();
  }

  private static void stop(Vertx vertx, OptionalLong redraw, PrintStream out) {
    redraw.ifPresent(vertx::cancelTimer);
    try {
      vertx.close().await(STOP_SECONDS, TimeUnit.SECONDS);
      out.println("Stopped.");
    } catch (TimeoutException e) {
      out.println("Stopped, though not everything could be closed in time.");
    }
  }
}
