package io.rafty.vertx.http;

import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.internal.transport.security.AccessRule;
import io.rafty.vertx.internal.transport.security.KeyCheck;
import io.rafty.vertx.internal.transport.security.KeyFile;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.SSLOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The keys, certificates and secrets from the files that {@link SecurityOptions} name. After {@link #reload()}, servers
 * and clients that use this object apply changed ones to new connections; open connections stay as they are. It reloads
 * the files at {@link SecurityOptions#getReloadInterval()}, until it is closed or its verticle is undeployed. A node
 * whose {@link RaftRouter} uses it reports unusable files and expiring certificates. May be called from any thread.
 */
public final class Security {

  /** The contents of the files by name, and the secrets and keys in some of them. */
  private record Material(Map<String, Buffer> files, Secrets servers, Secrets clients, Secrets operators, Roles roles,
                          Optional<KeyCertOptions> keys, Optional<TrustOptions> trust) {

    private static final Material NONE = new Material(Map.of(), Secrets.NONE, Secrets.NONE, Secrets.NONE,
      Roles.NONE, Optional.empty(), Optional.empty());

    private Buffer of(String path) {
      return files.getOrDefault(path, Buffer.buffer());
    }
  }

  private final Vertx vertx;
  private final SecurityOptions options;
  private final KeyReloader watch;
  private final List<Supplier<Future<?>>> users = new CopyOnWriteArrayList<>();
  private volatile Material material = Material.NONE;
  private volatile Optional<String> objection = Optional.empty();
  /** Whether an HTTP server gets reloaded keys, as far as this object can tell. */
  private volatile boolean updatesServer;

  private Security(Vertx vertx, SecurityOptions options) {
    this.vertx = vertx;
    this.options = new SecurityOptions(options);
    this.watch = new KeyReloader(vertx, this);
  }

  /**
   * Reads the files.
   *
   * @return fails if a file cannot be read, if key and certificate do not match, or if a secret or a role is invalid
   */
  public static Future<Security> load(Vertx vertx, SecurityOptions options) {
    Security security = new Security(vertx, options);
    return security.read().compose(read -> {
      security.material = read;
      return security.check();
    }).compose(good -> security.judge(security.material)).onSuccess(found -> security.objection = found)
      .compose(judged -> security.watch.begin()).map(security);
  }

  /**
   * Creates the security for options without keys and secrets.
   *
   * @throws IllegalArgumentException if the options name any, since they would not be applied
   */
  static Security open(Vertx vertx, SecurityOptions options) {
    if (options.guardsConnections() || AccessRule.hasTokensOfClients(options)
      || !options.getOperatorSecretPath().isEmpty()) {
      throw new IllegalArgumentException("the options refer to keys or secrets, which must be loaded first: call"
        + " Security.load, and pass the result to create");
    }
    return new Security(vertx, options);
  }

  /**
   * Reads the files again. If they have changed, servers and clients use the new content.
   *
   * @return whether anything has changed. Fails if a file cannot be read or used: the old content then stays in use.
   *     Call again when the file is corrected
   */
  public Future<Boolean> reload() {
    return watch.reload();
  }

  /** Stops reloading at intervals, and watching the certificate. The keys and secrets stay in use. */
  public void close() {
    watch.close();
  }

  KeyReloader watch() {
    return watch;
  }

  Future<Boolean> readAgain() {
    return read().compose(read -> {
      if (read.files.equals(material.files) && options.getKeyCertOptions().isEmpty()
        && options.getTrustOptions().isEmpty()) {
        return Future.succeededFuture(false);
      }
      // servers that trust only each other's certificates object to their own from the start
      return judge(read).compose(found -> found.isPresent() && objection.isEmpty()
        ? Future.failedFuture(new IllegalArgumentException(found.get()))
        : use(read).onSuccess(changed -> objection = found));
    });
  }

  private Future<Boolean> use(Material read) {
    Material before = material;
    if (!updatesServer && !read.of(options.getCertPath()).equals(before.of(options.getCertPath()))) {
      watch.warnOnce("the certificate has changed, but this node cannot update the application's own HTTP server:"
        + " call updateSSLOptions on that server");
    }
    // a new object even for the same files, since keys that the options hold may have changed
    material = new Material(read.files, read.servers, read.clients, read.operators, read.roles, read.keys, read.trust);
    return check().compose(good -> update()).map(true).recover(failure -> {
      material = before;
      return update().transform(restored -> Future.failedFuture(failure));
    });
  }

  /** Why servers that trust the same authorities would refuse the certificate in use, if so. */
  public Optional<String> objection() {
    return objection;
  }

  /** A certificate that has expired while in use must not keep a new secret out, so only changed ones are judged. */
  private Future<Optional<String>> judge(Material read) {
    String file = options.getCertPath().isEmpty() ? options.getKeyPath() : options.getCertPath();
    boolean same = read != material && Stream.of(file, options.getTrustPath())
      .allMatch(path -> read.of(path).equals(material.of(path)));
    if (same || read.keys.isEmpty() || read.trust.isEmpty()) {
      return Future.succeededFuture(objection);
    }
    return vertx.executeBlocking(() -> OwnCertificateCheck.objection(vertx, read.keys.get(), read.trust.get(),
      options.isRequireCertificates()).map(why -> "servers that trust '" + options.getTrustPath() + "' will reject the"
        + " certificate in '" + file + "' (" + why + "): check its validity dates, its CA, and that it allows"
        + " serverAuth and clientAuth"));
  }

  /** The files with keys, passwords and secrets that every user of this machine may read. */
  public Future<List<String>> exposed() {
    List<String> paths = Stream.of(options.getKeyPath(), options.getStorePasswordPath(), options.getSecretPath(),
      options.getClientSecretPath(), options.getOperatorSecretPath()).filter(path -> !path.isEmpty()).distinct()
      .toList();
    return paths.isEmpty() ? Future.succeededFuture(paths)
      : vertx.executeBlocking(() -> paths.stream().filter(path -> isExposed(Path.of(path))).toList());
  }

  private static boolean isExposed(Path file) {
    try {
      return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /** True for as long as the keys and secrets are those of this moment. */
  BooleanSupplier unchanged() {
    Material now = material;
    return () -> material == now;
  }

  private Future<?> update() {
    return Future.join(users.stream().<Future<?>>map(Supplier::get).toList());
  }

  private Future<?> check() {
    return server(false).<Future<?>>map(tls -> KeyCheck.check(vertx, tls)).orElse(Future.succeededFuture());
  }

  /**
   * Calls {@code update} after each change, to apply the new content.
   *
   * @return removes that callback
   */
  public Runnable onChange(Supplier<Future<?>> update) {
    updatesServer = true;
    return addUser(update);
  }

  Runnable addUser(Supplier<Future<?>> update) {
    users.add(update);
    return () -> users.remove(update);
  }

  private Future<Material> read() {
    Stream<String> named = Stream.of(options.getKeyPath(), options.getCertPath(), options.getTrustPath(),
      options.getStorePasswordPath(), options.getSecretPath(), options.getClientSecretPath(),
      options.getOperatorSecretPath(), options.getRolesPath());
    List<String> paths = Stream.concat(named.filter(path -> !path.isEmpty()), options.getSsl().getCrlPaths().stream())
      .distinct().toList();
    List<Future<Buffer>> contents = paths.stream().map(path -> vertx.fileSystem().readFile(path)).toList();
    return Future.all(contents).compose(all -> {
      Map<String, Buffer> files = new HashMap<>();
      for (int i = 0; i < paths.size(); i++) {
        files.put(paths.get(i), contents.get(i).result());
      }
      if (files.equals(material.files)) {
        return Future.succeededFuture(material);
      }
      return vertx.executeBlocking(() -> parse(files));
    });
  }

  private Material parse(Map<String, Buffer> files) {
    Function<String, KeyFile> file = path -> new KeyFile(path, files.getOrDefault(path, Buffer.buffer()));
    KeyFile password = file.apply(options.getStorePasswordPath());
    Optional<KeyCertOptions> keys = Optional.of(options.getKeyPath())
      .filter(path -> options.isTls() && options.getKeyCertOptions().isEmpty())
      .map(path -> file.apply(path).keys(vertx, file.apply(options.getCertPath()), password));
    Optional<TrustOptions> trust = Optional.of(options.getTrustPath())
      .filter(path -> options.isTls() && options.getTrustOptions().isEmpty())
      .map(path -> file.apply(path).authorities(vertx, password));
    Secrets servers = secrets(options.getSecretPath(), files);
    Secrets clients = secrets(options.getClientSecretPath(), files);
    Secrets operators = secrets(options.getOperatorSecretPath(), files);
    String path = options.getRolesPath();
    Roles roles = path.isEmpty() ? Roles.NONE
      : Roles.of(path, files.get(path), Stream.of(servers, clients, operators).flatMap(Secrets::spellings).toList());
    return new Material(files, servers, clients, operators, roles, keys, trust);
  }

  private static Secrets secrets(String path, Map<String, Buffer> files) {
    return path.isEmpty() ? Secrets.NONE : Secrets.of(path, files.get(path));
  }

  SecurityOptions options() {
    return options;
  }

  Secrets secrets() {
    return material.servers;
  }

  Secrets clientSecrets() {
    return material.clients;
  }

  Secrets operatorSecrets() {
    return material.operators;
  }

  Roles roles() {
    return material.roles;
  }

  /**
   * The TLS options for a port, if TLS is configured.
   *
   * @param certificates whether clients must have a certificate
   */
  public Optional<ServerSSLOptions> server(boolean certificates) {
    return options.isTls() ? Optional.of(new ServerSSLOptions(ssl())
      .setKeyCertOptions(keyCert()).setTrustOptions(trust())
      .setClientAuth(certificates ? ClientAuth.REQUIRED : ClientAuth.NONE)
      .setUseAlpn(true).setApplicationLayerProtocols(List.of("h2", "http/1.1"))) : Optional.empty();
  }

  /** The TLS options for connections to other servers, if TLS is configured. */
  Optional<ClientSSLOptions> client() {
    return options.isTls() ? Optional.of(new ClientSSLOptions(ssl())
      .setKeyCertOptions(keyCert()).setTrustOptions(trust())
      .setHostnameVerificationAlgorithm(options.isVerifyHosts() ? "HTTPS" : "")) : Optional.empty();
  }

  /** The TLS options, with the contents of files instead of their names. */
  private JsonObject ssl() {
    SSLOptions read = options.getSsl().copy();
    options.getSsl().getCrlPaths().forEach(path -> read.addCrlValue(material.of(path)));
    JsonObject json = read.toJson();
    List.of("crlPaths", "useAlpn", "applicationLayerProtocols").forEach(json::remove);
    return json;
  }

  private KeyCertOptions keyCert() {
    return material.keys.or(options::getKeyCertOptions).orElseThrow();
  }

  private TrustOptions trust() {
    return material.trust.or(options::getTrustOptions).orElseThrow();
  }
}
