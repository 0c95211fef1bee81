package io.rafty.vertx.examples;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.input.Settings;
import io.rafty.vertx.input.WrittenText;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * The command line of the key-value servers, and an example of a {@link io.rafty.vertx.client.RaftClient}: {@code put},
 * {@code get}, {@code watch} and {@code bench}. {@code --help} lists the options and the exit codes.
 */
public final class KeyValueClient {

  static final int DONE = 0;
  static final int ABSENT = 1;
  static final int MISUSED = 2;
  static final int REJECTED = 3;
  static final int UNKNOWN = 4;
  static final int FAILED = 5;

  /** A field, since an unreferenced logger loses its level. */
  private static final List<Logger> QUIET = List.of(Logger.getLogger("io.netty"), Logger.getLogger("io.vertx"));

  private KeyValueClient() {
  }

  /** Runs a command, and ends the process with its exit code if that is not 0. */
  public static void main(String[] args) {
    QUIET.forEach(logger -> logger.setLevel(Level.WARNING));
    int code = run(System.out, System.err, args);
    if (code != DONE) {
      System.exit(code);
    }
  }

  static int run(PrintStream out, PrintStream err, String... args) {
    String servers;
    try {
      WrittenText.checkArguments(List.of(args));
      servers = String.join(",", servers(String.join(" ", args).contains("--servers") ? Map.of() : System.getenv()));
    } catch (IllegalArgumentException e) {
      err.println(e.getMessage());
      return MISUSED;
    }
    Top top = new Top();
    CommandLine line = new CommandLine(top)
      .addSubcommand(new PutCommand(top, out))
      .addSubcommand(new GetCommand(top, out, err))
      .addSubcommand(new WatchCommand(top, out, err))
      .addSubcommand(new BenchCommand(top, out));
    // a value such as @home is not the name of a file with arguments
    line.setExpandAtFiles(false);
    line.setDefaultValueProvider(option -> option.paramLabel().equals("HOST:PORT") ? servers : null);
    line.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
    line.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
    line.setExecutionExceptionHandler((failure, command, parsed) -> {
      err.println(failure.getMessage() == null ? failure.toString() : failure.getMessage());
      return code(failure);
    });
    describe(line);
    line.getSubcommands().values().forEach(KeyValueClient::describe);
    return line.execute(args);
  }

  static List<String> servers(Map<String, String> environment) {
    Settings variables = Settings.of(environment);
    variables.refuseMisspelt("RAFTY_SERVERS", List.of());
    return Settings.list(variables.text("RAFTY_SERVERS").orElse("localhost:8081,localhost:8082,localhost:8083"));
  }

  private static int code(Throwable failure) {
    if (failure instanceof RejectedException) {
      return REJECTED;
    }
    if (failure instanceof UnknownOutcomeException) {
      return UNKNOWN;
    }
    return failure instanceof UsageException ? MISUSED : FAILED;
  }

  private static void describe(CommandLine line) {
    Map<String, String> codes = new LinkedHashMap<>();
    codes.put(" " + DONE, "done");
    codes.put(" " + ABSENT, "there is no such key");
    codes.put(" " + MISUSED, "the command line is wrong");
    codes.put(" " + REJECTED, "not done: no server has answered in time, or they have refused");
    codes.put(" " + UNKNOWN, "it may have been done, but nobody has said so in time");
    codes.put(" " + FAILED, "anything else");
    line.getCommandSpec().exitCodeOnInvalidInput(MISUSED).exitCodeOnExecutionException(FAILED)
      .usageMessage().width(100).exitCodeListHeading("%nExit codes:%n").exitCodeList(codes);
  }

  /** The options of all commands. */
  @Command(name = "kv", description = "Talks to the servers of the key-value example.",
    synopsisSubcommandLabel = "COMMAND")
  static final class Top implements Runnable {

    @Spec
    private CommandSpec spec;

    @Option(names = {"-h", "--help"}, usageHelp = true, scope = ScopeType.INHERIT, description = "show this, and end")
    private boolean help;

    @Option(names = "--servers", paramLabel = "HOST:PORT", split = ",", scope = ScopeType.INHERIT,
      description = "some of the servers, separated by commas; one that runs is enough, since it knows the others"
        + " (default: ${DEFAULT-VALUE})")
    private List<String> servers = List.of();

    @Option(names = "--timeout", paramLabel = "MILLIS", scope = ScopeType.INHERIT, defaultValue = "10000",
      description = "how long one request may take, over all attempts and servers (default: ${DEFAULT-VALUE})")
    private long timeout;

    @Option(names = "--tls", paramLabel = "FOLDER", scope = ScopeType.INHERIT,
      description = "with key.pem, cert.pem and ca.pem, for servers that were given --tls, too")
    private Optional<Path> tls = Optional.empty();

    @Option(names = "--secret-file", paramLabel = "FILE", scope = ScopeType.INHERIT,
      description = "send the first secret in this file")
    private Optional<Path> secretFile = Optional.empty();

    /** The secret for the servers, or an empty text. */
    String secret() {
      return secretFile.map(Top::firstSecret).orElse("");
    }

    private static String firstSecret(Path file) {
      try {
        return WrittenText.ofFile(file.toString(), Files.readAllBytes(file)).lines().map(WrittenText::visible)
          .filter(line -> !line.isEmpty()).findFirst()
          .orElseThrow(() -> new UsageException("--secret-file " + file + " is empty: copy the servers' secret to it"));
      } catch (IOException e) {
        throw new UsageException("cannot read --secret-file " + file + ": check its name and permissions");
      } catch (IllegalArgumentException e) {
        throw new UsageException(e.getMessage());
      }
    }

    List<String> servers() {
      return Settings.list(String.join(",", servers));
    }

    long timeout() {
      return timeout;
    }

    HttpClientOptions http() {
      HttpClientOptions plain = new HttpClientOptions();
      return tls.map(folder -> plain.setSsl(true)
        .setKeyCertOptions(new PemKeyCertOptions().addKeyPath(folder.resolve("key.pem").toString())
          .addCertPath(folder.resolve("cert.pem").toString()))
        .setTrustOptions(new PemTrustOptions().addCertPath(folder.resolve("ca.pem").toString()))).orElse(plain);
    }

    @Override
    public void run() {
      throw new ParameterException(spec.commandLine(), "a command is missing");
    }
  }
}
