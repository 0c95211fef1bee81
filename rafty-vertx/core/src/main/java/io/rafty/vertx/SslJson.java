package io.rafty.vertx;

import io.rafty.vertx.internal.options.OptionBounds;
import io.rafty.vertx.internal.options.OptionKind;
import io.rafty.vertx.internal.options.OptionTable;
import io.rafty.vertx.internal.options.VertxVersion;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.SSLOptions;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Reads {@link SecurityOptions#getSsl()} from JSON, writes it, and checks it. */
final class SslJson {

  private static final String PREFIX = "security.ssl.";
  private static final String PROTOCOLS = "enabledSecureTransportProtocols";
  private static final String HANDSHAKE = "sslHandshakeTimeout";
  private static final String UNIT = "sslHandshakeTimeoutUnit";

  /** Vert.x ignores unknown names silently, and older protocols are broken. */
  private static final Set<String> GOOD_PROTOCOLS = Set.of("TLSv1.2", "TLSv1.3");

  private static final Map<String, OptionKind> KINDS = Map.of(PROTOCOLS, OptionKind.TEXTS,
    "enabledCipherSuites", OptionKind.TEXTS, "crlPaths", OptionKind.TEXTS, "crlValues", OptionKind.TEXTS,
    HANDSHAKE, OptionKind.MILLIS);

  private SslJson() {
  }

  static SSLOptions read(JsonObject json) {
    OptionTable table = OptionTable.of(PREFIX, json);
    JsonObject read = new JsonObject();
    new TreeMap<>(KINDS).forEach((name, kind) -> table.given(name, kind).ifPresent(value -> read.put(name, value)));
    table.end();
    if (read.containsKey(HANDSHAKE)) {
      read.put(UNIT, TimeUnit.MILLISECONDS.name());
    }
    try {
      return new SSLOptions(read);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("option 'security.ssl' cannot be parsed by Vert.x: " + e.getMessage(), e);
    }
  }

  static JsonObject write(SSLOptions options) {
    JsonObject json = options.toJson().put(HANDSHAKE, handshakeMillis(options));
    json.fieldNames().retainAll(KINDS.keySet());
    return json;
  }

  private static long handshakeMillis(SSLOptions options) {
    return options.getSslHandshakeTimeoutUnit().toMillis(options.getSslHandshakeTimeout());
  }

  static void check(SecurityOptions security) {
    SSLOptions ssl = security.getSsl();
    Set<String> protocols = ssl.getEnabledSecureTransportProtocols();
    OptionBounds.require(!protocols.isEmpty() && GOOD_PROTOCOLS.containsAll(protocols), PREFIX + PROTOCOLS, protocols,
      "TLSv1.2, TLSv1.3 or both");
    OptionBounds.range(PREFIX + HANDSHAKE, handshakeMillis(ssl), 100, 3_600_000);
    refuse(ssl.getKeyCertOptions() != null, SecurityRules.KEY_CERT);
    refuse(ssl.getTrustOptions() != null, SecurityRules.TRUST);
    // Vert.x ignores groups silently where Java has none
    OptionBounds.require(!hasKeyExchangeGroups(ssl), "security.ssl", "set with key exchange groups",
      "none: use Java's system property jdk.tls.namedGroups");
    OptionBounds.require(security.isTls() || write(ssl).equals(write(new SSLOptions())), "security.ssl", write(ssl),
      "only with TLS, see keyPath");
  }

  /** The first releases of Vert.x 5.1 lack these options. So does 5.0, which is refused here. */
  private static boolean hasKeyExchangeGroups(SSLOptions ssl) {
    try {
      return ssl.getKeyExchangeGroups() != null
        || ssl.getPqcEnforcementPolicy() != SSLOptions.DEFAULT_PQC_ENFORCEMENT_POLICY;
    } catch (NoSuchMethodError missing) {
      VertxVersion.onClassPath().tooOld(missing).ifPresent(tooOld -> {
        throw tooOld;
      });
      return false;
    }
  }

  private static void refuse(boolean misplaced, String name) {
    if (misplaced) {
      throw new IllegalArgumentException("option '" + PREFIX + name + "' is not used: set " + name
        + " on SecurityOptions, not inside 'ssl'");
    }
  }
}
