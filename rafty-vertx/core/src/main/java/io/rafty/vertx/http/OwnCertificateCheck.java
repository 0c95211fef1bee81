package io.rafty.vertx.http;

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
 * Judges a server's certificate as the other servers will, if they trust the same authorities: its dates, its chain,
 * and what it may be used for.
 */
final class OwnCertificateCheck {

  private OwnCertificateCheck() {
  }

  /**
   * Why they would refuse it, if so. Blocks.
   *
   * @param asClient whether they also demand it when this server connects to them
   */
  static Optional<String> objection(Vertx vertx, KeyCertOptions keys, TrustOptions trust, boolean asClient)
    throws Exception {
    KeyManagerFactory own = keys.getKeyManagerFactory(vertx);
    TrustManagerFactory judges = trust.getTrustManagerFactory(vertx);
    if (own == null || judges == null) {
      return Optional.empty();
    }
    List<Optional<String>> verdicts = Stream.of(judges.getTrustManagers()).filter(X509TrustManager.class::isInstance)
      .limit(1).flatMap(judge -> chains(own).map(chain -> objection((X509TrustManager) judge, chain, asClient)))
      .toList();
    return verdicts.isEmpty() || verdicts.contains(Optional.<String>empty()) ? Optional.empty() : verdicts.get(0);
  }

  private static Stream<X509Certificate[]> chains(KeyManagerFactory own) {
    return Stream.of(own.getKeyManagers()).filter(X509KeyManager.class::isInstance).map(X509KeyManager.class::cast)
      .flatMap(known -> KeyCheck.SIGNATURES.keySet().stream()
        .flatMap(type -> Stream.ofNullable(known.getServerAliases(type, null))).flatMap(Stream::of)
        .map(known::getCertificateChain));
  }

  private static Optional<String> objection(X509TrustManager judge, X509Certificate[] chain, boolean asClient) {
    try {
      judge.checkServerTrusted(chain, "UNKNOWN");
      if (asClient) {
        judge.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      }
      return Optional.empty();
    } catch (CertificateException refused) {
      Throwable cause = refused;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      return Optional.of(String.valueOf(cause.getMessage()));
    }
  }
}
