package io.rafty.vertx.http.keys;

import io.rafty.vertx.input.WrittenText;
import io.rafty.vertx.options.KeyStoreDetector;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.JksOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.KeyStoreOptionsBase;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.PfxOptions;
import io.vertx.core.net.TrustOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * A key file or certificate file, for servers and for the command-line tool. Its methods block, and validate what they
 * return. On failure, an {@link IllegalArgumentException} names the file and the supported formats. Not for
 * applications.
 *
 * @param name    the file name, whose extension distinguishes a key store from PEM
 * @param content its bytes
 */
public record KeyFile(String name, Buffer content) {

  private static final String KEYS = "use an RSA or EC key without a password in PEM (openssl pkey -in OLD -out NEW"
    + " removes the password), or a key store: .p12, .pfx or .jks";
  private static final String AUTHORITIES = "use certificates in PEM, or a store made with keytool -importcert and"
    + " named .p12, .pfx or .jks. Java finds no certificate in a store made with openssl pkcs12 -nokeys";

  /** True if the file is a key store, and false for PEM. */
  public boolean isStore() {
    return KeyStoreDetector.isStore(name);
  }

  /** The key in this file. A PEM key needs its {@code certificate}; a key store may need a {@code password}. */
  public KeyCertOptions keys(Vertx vertx, KeyFile certificate, KeyFile password) {
    KeyCertOptions keys = isStore() ? store(password, true) : new PemKeyCertOptions()
      .addKeyValue(pem("PRIVATE KEY", KEYS)).addCertValue(certificate.pem("CERTIFICATE", "use a certificate in PEM"));
    return validated(isStore() ? "" : " with '" + certificate.name + "'", KEYS, () -> {
      KeyCheck.checkKeys(keys.getKeyManagerFactory(vertx).getKeyManagers());
      return keys;
    });
  }

  /** The CA certificates in this file. A key store may need a {@code password}. */
  public TrustOptions authorities(Vertx vertx, KeyFile password) {
    TrustOptions trust = isStore() ? store(password, false)
      : new PemTrustOptions().addCertValue(pem("CERTIFICATE", AUTHORITIES));
    return validated("", AUTHORITIES, () -> {
      trust.getTrustManagerFactory(vertx);
      return trust;
    });
  }

  private <T> T validated(String with, String formats, Callable<T> validation) {
    try {
      return validation.call();
    } catch (Exception e) {
      throw new IllegalArgumentException("file '" + name + "'" + with + " cannot be used (" + e.getMessage() + "): "
        + formats, e);
    }
  }

  private Buffer pem(String label, String formats) {
    String text = content.toString(StandardCharsets.ISO_8859_1);
    if ((text.contains("BEGIN ENCRYPTED") || text.contains("4,ENCRYPTED")) && label.endsWith("KEY")) {
      throw refusal("has a key with a password", formats);
    }
    if (!text.contains(label + "-----")) {
      boolean wide = text.replace("\0", "").contains(label + "-----");
      // DER begins with a sequence, and a Java key store with 0xfeed
      throw refusal(text.isBlank() ? "is empty" : wide ? "is in UTF-16"
        : text.matches("(?s)(0[\\x80-\\x84]|\\xfe\\xed).*") ? "is in DER, or is a key store with the wrong extension"
        : "has no block BEGIN " + label, wide ? formats + ", saved as UTF-8" : formats);
    }
    return content;
  }

  private KeyStoreOptionsBase store(KeyFile password, boolean forKey) {
    boolean jks = KeyStoreDetector.isJks(name);
    String why = "";
    for (String candidate : password.passwords()) {
      try {
        KeyStore store = KeyStore.getInstance(jks ? "JKS" : "PKCS12");
        store.load(new ByteArrayInputStream(content.getBytes()), candidate.toCharArray());
        if (!has(store, forKey)) {
          throw refusal(forKey ? "has no private key" : "has no trusted certificate", forKey ? KEYS : AUTHORITIES);
        }
        return (jks ? new JksOptions() : new PfxOptions()).setValue(content).setPassword(candidate);
      } catch (IOException | GeneralSecurityException e) {
        why = why.isEmpty() ? String.valueOf(e.getMessage()) : why;
      }
    }
    throw refusal("cannot be opened as " + (jks ? "JKS" : "PKCS#12") + (password.name.isEmpty() ? " without a password"
      : " with the password in '" + password.name + "'") + " (" + why + ")", "check the file and its password");
  }

  /**
   * True if the store has a certificate; with {@code key}, only the certificate of a private key counts. Without
   * {@code key}, such a certificate counts too, because Java also trusts it.
   */
  private static boolean has(KeyStore store, boolean key) throws GeneralSecurityException {
    for (String alias : Collections.list(store.aliases())) {
      if (store.getCertificate(alias) != null && (!key || store.isKeyEntry(alias))) {
        return true;
      }
    }
    return false;
  }

  /** The passwords to try: the first line as it is, then without a byte order mark, then without surrounding spaces. */
  private List<String> passwords() {
    String line = content.toString(StandardCharsets.UTF_8).lines().findFirst().orElse("");
    Optional<String> clean = WrittenText.ofFile(name, content.getBytes()).lines().findFirst();
    return Stream.of(line, clean.orElse(""), clean.orElse("").strip()).distinct().toList();
  }

  private IllegalArgumentException refusal(String cause, String formats) {
    return new IllegalArgumentException("file '" + name + "' " + cause + ": " + formats);
  }

  /** Omits the content, which is secret. */
  @Override
  public String toString() {
    return name;
  }
}
