package io.rafty.vertx;

import io.rafty.vertx.internal.options.KeyStoreDetector;
import io.rafty.vertx.internal.options.OptionBounds;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** The rules between the {@link SecurityOptions}. */
final class SecurityRules {

  static final String KEY_CERT = "keyCertOptions";
  static final String TRUST = "trustOptions";
  static final String BY_PROGRAM = "set by the program, not shown";

  private SecurityRules() {
  }

  static void refuseKeysInJson(JsonObject json) {
    for (String name : List.of(KEY_CERT, TRUST)) {
      if (json.containsKey(name)) {
        throw new IllegalArgumentException("option 'security." + name + "' cannot be set in JSON: set it in"
          + " the program, or give the file paths in keyPath, certPath and trustPath");
      }
    }
  }

  /** Refuses contradictory options instead of guessing, since a guess could let everybody in, or nobody. */
  static void check(SecurityOptions options, int port) {
    boolean trust = !options.getTrustPath().isEmpty() || options.getTrustOptions().isPresent();
    boolean pem = !options.getKeyPath().isEmpty() && !KeyStoreDetector.isStore(options.getKeyPath());
    OptionBounds.require(pem == !options.getCertPath().isEmpty(), "security.certPath",
      "'" + options.getCertPath() + "'", "a file if keyPath is a PEM file, otherwise empty");
    OptionBounds.require(options.getKeyPath().isEmpty() || options.getKeyCertOptions().isEmpty(),
      "security.keyCertOptions", BY_PROGRAM, "only without keyPath");
    OptionBounds.require(options.getTrustPath().isEmpty() || options.getTrustOptions().isEmpty(),
      "security.trustOptions", BY_PROGRAM, "only without trustPath");
    OptionBounds.require(options.isTls() == trust, "security.trustPath", "'" + options.getTrustPath() + "'",
      "a file with TLS, since servers verify each other, otherwise empty; keyPath is '" + options.getKeyPath() + "'");
    boolean store = KeyStoreDetector.isStore(options.getKeyPath())
      || KeyStoreDetector.isStore(options.getTrustPath());
    OptionBounds.require(store == !options.getStorePasswordPath().isEmpty(), "security.storePasswordPath",
      "'" + options.getStorePasswordPath() + "'", "a file if keyPath or trustPath is a store, otherwise empty");
    OptionBounds.require(options.isTls() || !options.isRequireClientCertificates(),
      "security.requireClientCertificates", true, "only with TLS, see keyPath");
    OptionBounds.require(options.isClientPortOwn() || !options.isRequireClientCertificates(),
      "security.requireClientCertificates", true, "only with clientPort; with one port, set requireCertificates");
    OptionBounds.require(options.getClientSecretPath().isEmpty() || options.guardsPeers(),
      "security.clientSecretPath", "'" + options.getClientSecretPath() + "'", UNGUARDED);
    OptionBounds.require(options.getOperatorSecretPath().isEmpty() || options.guardsPeers(),
      "security.operatorSecretPath", "'" + options.getOperatorSecretPath() + "'", UNGUARDED);
    OptionBounds.require(options.getRolesPath().isEmpty() || !options.getSecretPath().isEmpty()
      || (options.isClientPortOwn() && !options.isRequireClientCertificates()), "security.rolesPath",
      "'" + options.getRolesPath() + "'", "only with secretPath, or with a clientPort that demands no certificates,"
        + " since a caller could otherwise pose as a server");
    options.table().check();
    OptionBounds.require(options.getClientPort() != port || port == 0, "security.clientPort", port,
      "a port other than 'port', or " + SecurityOptions.SAME_PORT + " for one port");
    SslJson.check(options);
  }

  static final String UNGUARDED = "only if the server-to-server routes are protected too, since a client could pose as"
    + " a server: set secretPath, keyPath and requireCertificates, or clientPort";

  static IllegalArgumentException unguarded(RaftOptions options) {
    return new IllegalArgumentException("the handler that authenticates the clients of server '" + options.getNodeId()
      + "' is allowed " + UNGUARDED);
  }
}
