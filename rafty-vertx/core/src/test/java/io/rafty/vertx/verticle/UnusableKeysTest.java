package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.http.Security;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server checks that key files are usable before it uses them, and its error names the file. */
@ExtendWith(VertxExtension.class)
@Tag("full")
class UnusableKeysTest {

  private static final char BYTE_ORDER_MARK = 0xfeff;
  private static final List<String> PEM_FILES = List.of("server.key.pem", "server.cert.pem", "ca.pem");

  private Vertx vertx;
  private TestKeys keys;

  @BeforeEach
  void makeKeys(Vertx given, @TempDir Path folder) throws IOException, InterruptedException, GeneralSecurityException {
    vertx = given;
    keys = TestKeys.in(folder);
  }

  private Future<Security> load(String key, String trust) {
    return Security.load(vertx, new SecurityOptions().setKeyPath(keys.path(key).toString())
      .setCertPath(key.endsWith(".pem") ? keys.path("server.cert.pem").toString() : "")
      .setTrustPath(keys.path(trust).toString()).setStorePasswordPath(keys.path("password").toString()));
  }

  private static String refusal(Future<?> attempt) {
    return await(attempt.map("it was accepted").otherwise(Throwable::getMessage));
  }

  private static void isRefused(Future<?> attempt, String... parts) {
    String message = refusal(attempt);
    assertTrue(Stream.of(parts).allMatch(message::contains), message);
  }

  @Test
  void aStoreMustHaveWhatItIsFor() {
    isRefused(load("trust.p12", "trust.p12"), "trust.p12' has no private key");
  }

  @Test
  void aReloadKeepsTheAuthoritiesIfTheNewStoreHasNone() throws IOException, GeneralSecurityException {
    Security security = await(load("server.p12", "trust.p12"));
    byte[] good = Files.readAllBytes(keys.path("trust.p12"));
    KeyStore empty = KeyStore.getInstance("PKCS12");
    empty.load(null, null);
    try (OutputStream out = Files.newOutputStream(keys.path("trust.p12"))) {
      empty.store(out, TestKeys.PASSWORD.toCharArray());
    }
    isRefused(security.reload(), "trust.p12' has no trusted certificate");
    Files.write(keys.path("trust.p12"), good);
    assertFalse(await(security.reload()), "the good one is still in use");
  }

  @ParameterizedTest
  @ValueSource(strings = {"expired", "stranger"})
  void aReloadKeepsTheCertificateIfOtherServersWouldRefuseTheNewOne(String unfit) throws IOException {
    Security security = await(load("server.key.pem", "ca.pem"));
    keys.replace("server", unfit);
    isRefused(security.reload(), "ca.pem' will reject the certificate in");
    keys.replace("server", "renewed");
    assertTrue(await(security.reload()));
  }

  @Test
  void aStartWithAnExpiredCertificateNamesItAndTakesTheRenewedOne() throws IOException {
    keys.replace("server", "expired");
    Security security = await(load("server.p12", "trust.p12"));
    assertTrue(security.objection().orElseThrow().contains("server.p12' (NotAfter"), security.objection()::toString);
    keys.replace("server", "renewed");
    assertTrue(await(security.reload()) && security.objection().isEmpty());
  }

  @Test
  void aPasswordWorksAsWindowsSavesIt() throws IOException {
    Files.writeString(keys.path("password"), BYTE_ORDER_MARK + TestKeys.PASSWORD + "\r\nanother line\r\n");
    assertEquals(Optional.empty(), await(load("server.p12", "trust.jks")).objection());
  }

  @Test
  void spacesArePartOfAPassword() throws IOException, GeneralSecurityException {
    String spaced = " " + TestKeys.PASSWORD + " ";
    Files.writeString(keys.path("password"), spaced + "\n");
    isRefused(load("server.p12", "ca.pem"), "server.p12' cannot be opened as PKCS#12 with the password in '"
      + keys.path("password"), "including any spaces");

    KeyStore trust = KeyStore.getInstance(keys.path("trust.jks").toFile(), TestKeys.PASSWORD.toCharArray());
    try (OutputStream out = Files.newOutputStream(keys.path("trust.jks"))) {
      trust.store(out, spaced.toCharArray());
    }
    assertEquals(Optional.empty(), await(load("server.key.pem", "trust.jks")).objection());
  }

  @Test
  void aPasswordWithAControlCharacterIsRefused() throws IOException {
    Files.writeString(keys.path("password"), TestKeys.PASSWORD + "\t\n");
    assertEquals("file '" + keys.path("password") + "' has a control character in its password: remove it, or give the"
      + " key store another password", refusal(load("server.p12", "trust.jks")));
  }

  @Test
  void pemWorksAsWindowsSavesIt() throws IOException {
    for (String name : PEM_FILES) {
      Files.writeString(keys.path(name), BYTE_ORDER_MARK + Files.readString(keys.path(name)).replaceAll("\\R", "\r\n"));
    }
    assertEquals(Optional.empty(), await(load("server.key.pem", "ca.pem")).objection());
  }

  @Test
  void aFileInUtf16IsNamed() throws IOException {
    for (String charset : List.of("UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE")) {
      Files.writeString(keys.path("password"), TestKeys.PASSWORD + "\r\n", Charset.forName(charset));
      isRefused(load("server.p12", "trust.jks"), "file '" + keys.path("password") + "'", "save it as UTF-8");
      eachPemFileIsRefusedAs(pem -> pem.getBytes(Charset.forName(charset)));
    }
  }

  @Test
  void aFileThatIsEmptyOrInDerIsNamed() throws IOException {
    eachPemFileIsRefusedAs(pem -> new byte[0]);
    eachPemFileIsRefusedAs(pem -> Base64.getMimeDecoder().decode(pem.split("-----")[2]));
  }

  private void eachPemFileIsRefusedAs(Function<String, byte[]> encoding) throws IOException {
    for (String name : PEM_FILES) {
      String good = Files.readString(keys.path(name));
      Files.write(keys.path(name), encoding.apply(good));
      isRefused(load("server.key.pem", "ca.pem"), name + "'", "cannot be used", "in PEM", "saved as UTF-8");
      Files.writeString(keys.path(name), good);
    }
  }

  @Test
  void aFileWithTheWrongContentIsNamed() throws IOException {
    isRefused(load("stranger.key.pem", "ca.pem"), "server.cert.pem' cannot be used");
    isRefused(load("ca.pem", "ca.pem"), "ca.pem' with '", "BEGIN PRIVATE KEY");
    String key = Files.readString(keys.path("server.key.pem"));
    for (String encrypted : List.of(key.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY"),
      key.replaceFirst("KEY-----", "KEY-----\nProc-Type: 4,ENCRYPTED\n"))) {
      Files.writeString(keys.path("other.pem"), encrypted);
      isRefused(load("other.pem", "ca.pem"), "other.pem' with '", "key without a password");
    }
    for (String store : List.of("server.p12", "trust.jks")) {
      Files.write(keys.path("truststore"), Files.readAllBytes(keys.path(store)));
      isRefused(load("server.key.pem", "truststore"), "truststore' cannot be used", "named .p12, .pfx or .jks");
    }
  }
}
