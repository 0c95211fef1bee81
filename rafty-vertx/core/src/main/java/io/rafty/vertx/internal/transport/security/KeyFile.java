package io.rafty.vertx.internal.transport.security;

import io.rafty.vertx.input.WrittenText;
import io.rafty.vertx.internal.options.KeyStoreDetector;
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
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Collections;
import java.util.concurrent.Callable;

/**
 * A key file or certificate file, for servers and for the command-line tool. Its methods block, and validate what they
 * return. On failure, an {@link IllegalArgumentException} names the file and the supported formats.
 *
 * @param name    the file name, whose extension distinguishes a key store from PEM
 * @param content its bytes
 */
public record KeyFile(String name, Buffer content) {

  private static final String KEYS = "use an RSA or EC key without a password (openssl pkey -in OLD -out NEW removes"
    + " the password) and its certificate, both in PEM and saved as UTF-8, or a key store named .p12, .pfx or .jks";
  private static final String AUTHORITIES = "use certificates in PEM, saved as UTF-8, or a store made with keytool"
    + " -importcert and named .p12, .pfx or .jks. Java finds no certificate in a store made with openssl pkcs12"
    + " -nokeys";

  /** True if the file is a key store, and false for PEM. */
  public boolean isStore() {
    return KeyStoreDetector.isStore(name);
  }

  /** The key in this file. A PEM key needs its {@code certificate}; a key store may need a {@code password}. */
  public KeyCertOptions keys(Vertx vertx, KeyFile certificate, KeyFile password) {
    KeyCertOptions keys = isStore() ? store(password, true)
      : new PemKeyCertOptions().addKeyValue(content).addCertValue(certificate.content);
    return validated(isStore() ? "" : " with '" + certificate.name + "'", KEYS, () -> {
      KeyCheck.checkKeys(keys.getKeyManagerFactory(vertx).getKeyManagers());
      return keys;
    });
  }

  /** The CA certificates in this file. A key store may need a {@code password}. */
  public TrustOptions authorities(Vertx vertx, KeyFile password) {
    TrustOptions trust = isStore() ? store(password, false) : new PemTrustOptions().addCertValue(content);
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

  private KeyStoreOptionsBase store(KeyFile passwordFile, boolean forKey) {
    boolean jks = KeyStoreDetector.isJks(name);
    String password = passwordFile.password();
    try {
      KeyStore store = KeyStore.getInstance(jks ? "JKS" : "PKCS12");
      store.load(new ByteArrayInputStream(content.getBytes()), password.toCharArray());
      if (!has(store, forKey)) {
        throw refusal(forKey ? "has no private key" : "has no trusted certificate", forKey ? KEYS : AUTHORITIES);
      }
    } catch (IOException | GeneralSecurityException e) {
      String with = passwordFile.name.isEmpty() ? "without a password"
        : "with the password in '" + passwordFile.name + "'";
      throw refusal("cannot be opened as " + (jks ? "JKS " : "PKCS#12 ") + with + " (" + e.getMessage() + ")",
        "check the file and its password, which is the whole first line of the password file, including any spaces");
    }
    return (jks ? new JksOptions() : new PfxOptions()).setValue(content).setPassword(password);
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

  /** The first line. It keeps its spaces, as it does for keytool and openssl. */
  private String password() {
    String line = WrittenText.ofFile(name, content.getBytes()).lines().findFirst().orElse("");
    if (line.chars().anyMatch(Character::isISOControl)) {
      throw refusal("has a control character in its password", "remove it, or give the key store another password");
    }
    return line;
  }

  private IllegalArgumentException refusal(String cause, String remedy) {
    return new IllegalArgumentException("file '" + name + "' " + cause + ": " + remedy);
  }

  /** Omits the content, which is secret. */
  @Override
  public String toString() {
    return name;
  }
}
