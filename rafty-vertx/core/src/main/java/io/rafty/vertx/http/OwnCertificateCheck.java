package io.rafty.vertx.http;

import io.rafty.vertx.internal.transport.security.KeyCheck;
import io.rafty.vertx.internal.util.Failures;
import io.vertx.core.Vertx;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;

/**
 * Validates this server's certificate as the other servers will, assuming that they trust the same CAs: its validity
 * dates, its chain, and its key usage.
 */
final class OwnCertificateCheck {

  private OwnCertificateCheck() {
  }

  /**
   * Why the other servers would reject the certificate; empty if they would accept it. Blocks.
   *
   * @param asClient whether they also require it as a client certificate
   */
  static Optional<String> objection(Vertx vertx, KeyCertOptions keys, TrustOptions trust, boolean asClient)
    throws Exception {
    KeyManagerFactory own = keys.getKeyManagerFactory(vertx);
    TrustManagerFactory factory = trust.getTrustManagerFactory(vertx);
    if (own == null || factory == null) {
      return Optional.empty();
    }
    List<Optional<String>> objections = Stream.of(factory.getTrustManagers()).filter(X509TrustManager.class::isInstance)
      .limit(1).flatMap(manager -> chains(own).map(chain -> objection((X509TrustManager) manager, chain, asClient)))
      .toList();
    return objections.isEmpty() || objections.contains(Optional.<String>empty()) ? Optional.empty() : objections.get(0);
  }

  static Stream<X509Certificate[]> chains(KeyManagerFactory own) {
    return Stream.of(own.getKeyManagers()).filter(X509KeyManager.class::isInstance).map(X509KeyManager.class::cast)
      .flatMap(known -> KeyCheck.SIGNATURES.keySet().stream().sorted()
        .flatMap(type -> Stream.ofNullable(known.getServerAliases(type, null))).flatMap(Stream::of)
        .map(known::getCertificateChain));
  }

  private static Optional<String> objection(X509TrustManager manager, X509Certificate[] chain, boolean asClient) {
    try {
      manager.checkServerTrusted(chain, "UNKNOWN");
      if (asClient) {
        manager.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      }
      return Optional.empty();
    } catch (CertificateException refused) {
      return Failures.causes(refused).reduce((outer, inner) -> inner).map(Failures::message);
    }
  }
}
