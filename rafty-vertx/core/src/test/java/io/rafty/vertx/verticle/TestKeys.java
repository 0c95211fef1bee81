package io.rafty.vertx.verticle;

import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.SourceFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Keys and certificates for tests, made by the JDK's keytool and also written as PEM. */
public final class TestKeys {

  static final String PASSWORD = "only-for-tests";

  private static final String HERE = "san=ip:127.0.0.1,dns:localhost";
  private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII));

  private final Path folder;

  private TestKeys(Path folder) {
    this.folder = folder;
  }

  /** Writes a certificate authority {@code ca}, and keys of servers and clients, most of them signed by it. */
  public static TestKeys in(Path folder) throws IOException, InterruptedException, GeneralSecurityException {
    try (Stream<Path> files = Files.list(made())) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    return new TestKeys(folder);
  }

  /** Each key takes a process, so all modules share one set. It serves for a day, or until this class changes. */
  private static Path made() throws IOException, InterruptedException, GeneralSecurityException {
    Path sets = Files.createDirectories(SourceFile.root().resolve("rafty-vertx/core/target/test-keys"));
    Path set;
    try (InputStream code = TestKeys.class.getResourceAsStream("TestKeys.class")) {
      set = sets.resolve(LocalDate.now(ZoneOffset.UTC) + "_" + Arrays.hashCode(code.readAllBytes()));
    }
    if (!Files.exists(set)) {
      try (FileChannel lock = FileChannel.open(sets.resolve("lock"), StandardOpenOption.CREATE,
        StandardOpenOption.WRITE)) {
        lock.lock();
        // another process may have made the set while this one waited
        if (!Files.exists(set)) {
          Path draft = Files.createTempDirectory(sets, "draft");
          new TestKeys(draft).make();
          Files.move(draft, set, StandardCopyOption.ATOMIC_MOVE);
        }
      }
    }
    return set;
  }

  private void make() throws IOException, InterruptedException, GeneralSecurityException {
    Process stranger = keytool("stranger", "stranger", "-ext", HERE);
    join(keytool("ca", "ca", "-ext", "bc:c"), stranger);
    List<Process> signed = new ArrayList<>();
    signed.add(signed("server", "-ext", HERE));
    signed.add(signed("renewed", "-ext", HERE));
    signed.add(signed("expired", "-ext", HERE, "-startdate", "-9d", "-validity", "3"));
    signed.add(signed("ending", "-ext", HERE, "-startdate", "-80d", "-validity", "90"));
    signed.add(signed("elsewhere", "-ext", "san=dns:elsewhere.example"));
    join(signed.toArray(Process[]::new));
    for (String name : List.of("stranger", "server", "renewed", "expired", "ending", "elsewhere")) {
      writePem(name);
    }
    writeTrust();
  }

  private Process signed(String name, String... more) throws IOException {
    Files.copy(folder.resolve("ca.p12"), folder.resolve(name + ".p12"));
    List<String> all = new ArrayList<>(List.of(more));
    Collections.addAll(all, "-signer", "ca");
    return keytool(name, name, all.toArray(String[]::new));
  }

  private Process keytool(String store, String alias, String... more) throws IOException {
    List<String> command = new ArrayList<>(List.of("-genkeypair", "-alias", alias, "-keyalg",
      "EC", "-groupname", "secp256r1", "-dname", "CN=" + alias,
      "-keystore", folder.resolve(store + ".p12").toString(), "-storetype", "PKCS12", "-storepass", PASSWORD));
    Collections.addAll(command, more);
    return run(store, command);
  }

  private Process run(String log, List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>(arguments);
    command.add(0, Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    Collections.addAll(command, "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC");
    // by default, each server that opens a store spends tens of thousands of rounds on its password
    Stream.of("keyPbe", "certPbe", "mac")
      .forEach(part -> command.add("-J-Dkeystore.pkcs12." + part + "IterationCount=1"));
    return new ProcessBuilder(command).redirectErrorStream(true)
      .redirectOutput(folder.resolve(log + ".out").toFile()).start();
  }

  private void join(Process... processes) throws IOException, InterruptedException {
    for (Process process : processes) {
      if (process.waitFor() != 0) {
        throw new IOException("keytool has failed, see " + folder);
      }
    }
  }

  private KeyStore open(String name) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(folder.resolve(name + ".p12"))) {
      store.load(in, PASSWORD.toCharArray());
    }
    return store;
  }

  private void writePem(String name) throws IOException, GeneralSecurityException {
    KeyStore store = open(name);
    StringBuilder chain = new StringBuilder();
    for (Certificate certificate : store.getCertificateChain(name)) {
      chain.append(pem("CERTIFICATE", certificate.getEncoded()));
    }
    Files.writeString(path(name + ".cert.pem"), chain);
    Files.writeString(path(name + ".key.pem"),
      pem("PRIVATE KEY", store.getKey(name, PASSWORD.toCharArray()).getEncoded()));
    // as on a server: without the key of the certificate authority
    if (store.containsAlias("ca")) {
      store.deleteEntry("ca");
      save(store, name + ".p12");
    }
    KeyStore java = KeyStore.getInstance("JKS");
    java.load(null, null);
    java.setKeyEntry(name, store.getKey(name, PASSWORD.toCharArray()), PASSWORD.toCharArray(),
      store.getCertificateChain(name));
    save(java, name + ".jks");
  }

  private void save(KeyStore store, String file) throws IOException, GeneralSecurityException {
    try (var out = Files.newOutputStream(path(file))) {
      store.store(out, PASSWORD.toCharArray());
    }
  }

  private void writeTrust() throws IOException, GeneralSecurityException {
    Certificate ca = open("ca").getCertificate("ca");
    Files.writeString(path("ca.pem"), pem("CERTIFICATE", ca.getEncoded()));
    Files.writeString(path("password"), PASSWORD + "\n");
    for (String type : List.of("PKCS12", "JKS")) {
      KeyStore trust = KeyStore.getInstance(type);
      trust.load(null, null);
      trust.setCertificateEntry("ca", ca);
      save(trust, type.equals("JKS") ? "trust.jks" : "trust.p12");
    }
  }

  private static String pem(String what, byte[] bytes) {
    return "-----BEGIN " + what + "-----\n" + BASE64.encodeToString(bytes) + "\n-----END " + what + "-----\n";
  }

  Path path(String name) {
    return folder.resolve(name);
  }

  String serial(String name) throws IOException, GeneralSecurityException {
    return ((X509Certificate) open(name).getCertificate(name)).getSerialNumber().toString();
  }

  /** Writes a list of revoked certificates, signed by {@code ca}. */
  void revoke(String list, String... names) throws IOException, InterruptedException, GeneralSecurityException {
    List<String> command = new ArrayList<>(List.of("-gencrl", "-rfc", "-alias", "ca", "-keystore",
      path("ca.p12").toString(), "-storepass", PASSWORD, "-file", path(list).toString()));
    for (String name : names) {
      Collections.addAll(command, "-id", serial(name));
    }
    join(run("revoke", command));
  }

  /** The options of a server with the key of that name, in PEM. */
  public SecurityOptions options(String name) {
    return new SecurityOptions().setKeyPath(path(name + ".key.pem").toString())
      .setCertPath(path(name + ".cert.pem").toString()).setTrustPath(path("ca.pem").toString());
  }

  /** The same with PKCS12 or Java key stores. */
  SecurityOptions stores(String keys, String trust) {
    return new SecurityOptions().setKeyPath(path(keys).toString()).setTrustPath(path(trust).toString())
      .setStorePasswordPath(path("password").toString());
  }

  /** Replaces the key and certificates of {@code name} with those of {@code by}. */
  void replace(String name, String by) throws IOException {
    for (String kind : List.of(".key.pem", ".cert.pem", ".p12", ".jks")) {
      Files.copy(path(by + kind), path(name + kind), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
