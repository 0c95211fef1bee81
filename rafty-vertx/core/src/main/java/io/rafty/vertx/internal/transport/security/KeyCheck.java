package io.rafty.vertx.internal.transport.security;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.KeyStoreOptionsBase;
import io.vertx.core.net.SSLOptions;
import io.vertx.core.net.TrustOptions;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;

/**
 * Checks that keys and certificates are usable. Vert.x would accept others, and then fail at every connection. Files
 * that are being replaced one after the other also do not match for a moment.
 */
public final class KeyCheck {

  public static final Map<String, String> SIGNATURES = Map.of("EC", "SHA256withECDSA", "RSA", "SHA256withRSA",
    "EdDSA", "EdDSA");
  private static final byte[] SAMPLE = {1, 2, 3};

  private KeyCheck() {
  }

  /** Fails if the keys and certificates cannot be used; the message says why. */
  public static Future<Void> check(Vertx vertx, SSLOptions tls) {
    return vertx.executeBlocking(() -> {
      if (tls.getTrustOptions() != null) {
        checkAuthorities(tls.getTrustOptions(), vertx);
      }
      if (tls.getKeyCertOptions() != null) {
        checkKeys(tls.getKeyCertOptions().getKeyManagerFactory(vertx).getKeyManagers());
      }
      for (Buffer revoked : tls.getCrlValues()) {
        if (CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(revoked.getBytes()))
          .isEmpty()) {
          throw new IllegalArgumentException("a certificate revocation list is empty");
        }
      }
      checkSuites(tls.getEnabledCipherSuites());
      return null;
    });
  }

  /** Only a store can have been read without an error, and yet have nothing. */
  private static void checkAuthorities(TrustOptions trust, Vertx vertx) throws Exception {
    TrustManagerFactory factory = trust.getTrustManagerFactory(vertx);
    if (trust instanceof KeyStoreOptionsBase && (factory == null || Stream.of(factory.getTrustManagers())
      .noneMatch(manager -> manager instanceof X509TrustManager known && known.getAcceptedIssuers().length > 0))) {
      throw new IllegalArgumentException("the trust store has no certificate that Java can use: create the store with"
        + " keytool -importcert, or use PEM");
    }
  }

  private static void checkSuites(Set<String> suites) throws NoSuchAlgorithmException {
    if (!suites.isEmpty()) {
      Set<String> unknown = new TreeSet<>(suites);
      List.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites()).forEach(unknown::remove);
      if (!unknown.isEmpty()) {
        throw new IllegalArgumentException("this version of Java does not support the cipher suites " + unknown);
      }
    }
  }

  static void checkKeys(KeyManager[] managers) throws GeneralSecurityException {
    for (KeyManager manager : managers) {
      if (manager instanceof X509KeyManager known) {
        for (String type : SIGNATURES.keySet()) {
          for (String alias : Optional.ofNullable(known.getServerAliases(type, null)).map(List::of).orElse(List.of())) {
            check(type, known.getPrivateKey(alias), known.getCertificateChain(alias)[0].getPublicKey());
          }
        }
      }
    }
  }

  private static void check(String type, PrivateKey secret, PublicKey known) throws GeneralSecurityException {
    Signature signature = Signature.getInstance(SIGNATURES.get(type));
    signature.initSign(secret);
    signature.update(SAMPLE);
    byte[] signed = signature.sign();
    signature.initVerify(known);
    signature.update(SAMPLE);
    if (!signature.verify(signed)) {
      throw new IllegalArgumentException("the private key does not match the first certificate");
    }
  }
}
