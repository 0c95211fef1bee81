package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.input.WrittenText;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.options.KeyStoreDetector;
import io.rafty.vertx.internal.transport.security.KeyFile;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import picocli.CommandLine.Option;

/** The options for TLS and secrets. Secrets come from files, because other users can read a command line. */
public final class Credentials {

  private static final int MAX_FILE_BYTES = 4 << 20;
  private static final Pattern HEADER = Pattern.compile("([\\w-]+) *: *([ -~]*)");

  @Option(names = "--secret-file", paramLabel = "FILE",
    description = "send the first secret in this file: an operator's or a client's [RAFTY_SECRET_FILE]")
  private Optional<Path> secret = Optional.empty();

  @Option(names = "--header", paramLabel = "NAME:VALUE",
    description = "send this HTTP header; may be repeated; for a credential, use the variable, because other users"
      + " can see options [RAFTY_HEADER]")
  private List<String> headers = List.of();

  @Option(names = "--ca", paramLabel = "FILE",
    description = "use TLS, and trust these CA certificates: PEM, .p12, .pfx or .jks [RAFTY_CA]")
  private Optional<Path> authorities = Optional.empty();

  @Option(names = "--key", paramLabel = "FILE",
    description = "use TLS with this key: PEM, .p12, .pfx or .jks [RAFTY_KEY]")
  private Optional<Path> key = Optional.empty();

  @Option(names = "--cert", paramLabel = "FILE", description = "the certificate of a key in PEM [RAFTY_CERT]")
  private Optional<Path> certificate = Optional.empty();

  @Option(names = "--password-file", paramLabel = "FILE",
    description = "the file with the password of the key stores [RAFTY_PASSWORD_FILE]")
  private Optional<Path> passwordFile = Optional.empty();

  @Option(names = "--any-host",
    description = "accept a trusted certificate that names another host [RAFTY_ANY_HOST]")
  private boolean anyHost;

  public boolean tls() {
    return authorities.isPresent() || key.isPresent() || certificate.isPresent();
  }

  public boolean given() {
    return tls() || secret.isPresent() || !headers.isEmpty();
  }

  /** Reads each file once, since it may be a pipe. The result puts the credentials on a connection. */
  public Consumer<HttpURLConnection> load() {
    Map<String, String> sent = headers();
    Optional<SSLSocketFactory> sockets = tls() ? Optional.of(sockets()) : Optional.empty();
    return connection -> {
      connection.setRequestProperty("User-Agent", FixedLimits.TOOL_AGENT);
      sent.forEach(connection::setRequestProperty);
      if (connection instanceof HttpsURLConnection secure) {
        sockets.ifPresent(secure::setSSLSocketFactory);
        if (anyHost) {
          secure.setHostnameVerifier((host, session) -> true);
        }
      }
    };
  }

  /** The errors quote no value, which may be a secret. */
  private Map<String, String> headers() {
    Map<String, String> sent = new LinkedHashMap<>();
    secret.ifPresent(file -> sent.put("Authorization", "Bearer " + parse("--secret-file",
      () -> WrittenText.ofFile(file.toString(), read(file).getBytes())).lines().map(WrittenText::visible)
      .filter(line -> !line.isEmpty()).findFirst()
      .filter(line -> line.matches("[!-~]+")).orElseThrow(() -> new ToolException(ExitCode.NO_INPUT,
        file + " does not start with a valid secret: its first line must be printable ASCII without spaces"))));
    for (String header : headers) {
      Matcher parts = HEADER.matcher(header.strip());
      if (!parts.matches()) {
        throw new ToolException(ExitCode.USAGE, "--header is malformed: write NAME:VALUE, in printable ASCII");
      }
      sent.put(parts.group(1), parts.group(2));
    }
    return sent;
  }

  private SSLSocketFactory sockets() {
    if (certificate.isPresent() != key.filter(file -> !KeyStoreDetector.isStore(file.toString()))
      .isPresent()) {
      throw new ToolException(ExitCode.USAGE, "give both --key and --cert for PEM, or --key alone for a key store");
    }
    KeyFile password = file(passwordFile);
    // Vert.x parses the files, so that all formats work that a server accepts
    Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1)
      .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(key.map(file -> keys(vertx, password)).orElse(null),
        authorities.map(file -> trust(vertx, password)).orElse(null), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java has no TLS", e);
    } finally {
      vertx.close().await();
    }
  }

  private KeyManager[] keys(Vertx vertx, KeyFile password) {
    return parse("--key", () -> file(key).keys(vertx, file(certificate), password).getKeyManagerFactory(vertx)
      .getKeyManagers());
  }

  private TrustManager[] trust(Vertx vertx, KeyFile password) {
    return parse("--ca", () -> file(authorities).authorities(vertx, password).getTrustManagerFactory(vertx)
      .getTrustManagers());
  }

  private static <T> T parse(String option, Callable<T> parser) {
    try {
      return parser.call();
    } catch (ToolException e) {
      throw e;
    } catch (Exception e) {
      throw new ToolException(ExitCode.NO_INPUT, option + ": " + e.getMessage(), e);
    }
  }

  private static KeyFile file(Optional<Path> path) {
    return new KeyFile(path.map(Path::toString).orElse(""), path.map(Credentials::read).orElseGet(Buffer::buffer));
  }

  private static Buffer read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return Buffer.buffer(in.readNBytes(MAX_FILE_BYTES));
    } catch (IOException e) {
      throw new ToolException(ExitCode.NO_INPUT, "cannot read " + file + ": check its name and permissions", e);
    }
  }
}
