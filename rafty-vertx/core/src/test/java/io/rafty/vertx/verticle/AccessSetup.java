package io.rafty.vertx.verticle;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One combination of hosting and security options, and what the manual's page on security promises for it.
 *
 * @param secrets the callers that have a secret of their own
 * @param clientPort true if clients have their own port, or their own router
 */
record AccessSetup(Hosting hosting, Set<Caller> secrets, Tls tls, boolean clientPort, boolean handler,
                   boolean insecure) {

  enum Hosting { LOOPBACK, ALL_INTERFACES, GROUPS, MOUNTED }

  enum Tls { NONE, ENCRYPTION_ONLY, CERTIFICATES_OF_SERVERS, CERTIFICATES_OF_ALL }

  enum Right { SERVER, CLIENT, OPERATOR }

  enum Caller {
    STRANGER(false, false),
    GUESSER(true, false),
    CERTIFICATE_HOLDER(false, true),
    USER(false, true),
    SERVER(true, true),
    CLIENT(true, true),
    OPERATOR(true, true);

    final boolean sendsSecret;
    final boolean hasCertificate;

    Caller(boolean sendsSecret, boolean hasCertificate) {
      this.sendsSecret = sendsSecret;
      this.hasCertificate = hasCertificate;
    }

    /** True if the authentication handler knows this caller. */
    boolean isUser() {
      return this == USER || this == CLIENT || this == OPERATOR;
    }
  }

  private static final List<Set<Caller>> SECRETS = List.of(Set.of(), Set.of(Caller.SERVER), Set.of(Caller.CLIENT),
    Set.of(Caller.OPERATOR), Set.of(Caller.SERVER, Caller.CLIENT), Set.of(Caller.SERVER, Caller.OPERATOR),
    Set.of(Caller.CLIENT, Caller.OPERATOR), Set.of(Caller.SERVER, Caller.CLIENT, Caller.OPERATOR));

  static List<AccessSetup> all() {
    List<AccessSetup> all = new ArrayList<>();
    for (Hosting hosting : Hosting.values()) {
      for (Set<Caller> secrets : SECRETS) {
        for (Tls tls : Tls.values()) {
          for (int flags = 0; flags < 8; flags++) {
            all.add(new AccessSetup(hosting, secrets, tls, (flags & 1) != 0, (flags & 2) != 0, (flags & 4) != 0));
          }
        }
      }
    }
    return all;
  }

  /** The default options, and a single secret. */
  boolean isUsual() {
    return tls == Tls.NONE && !clientPort && !handler && !insecure && Set.of(Caller.SERVER).containsAll(secrets);
  }

  boolean isMounted() {
    return hosting == Hosting.MOUNTED;
  }

  String host() {
    return hosting == Hosting.LOOPBACK ? "127.0.0.1" : "0.0.0.0";
  }

  List<Caller> callers() {
    return Stream.of(Caller.values()).filter(caller -> tls != Tls.NONE || caller != Caller.CERTIFICATE_HOLDER).toList();
  }

  private boolean has(Caller owner) {
    return secrets.contains(owner);
  }

  private boolean serversHaveCertificates() {
    return tls == Tls.CERTIFICATES_OF_SERVERS || tls == Tls.CERTIFICATES_OF_ALL;
  }

  /** True if the options would let clients pose as servers, or name a credential that no route would demand. */
  boolean isContradictory() {
    boolean clientsHaveCredential = handler || has(Caller.CLIENT) || has(Caller.OPERATOR);
    boolean onOneRouter = isMounted() && !clientPort;
    return (tls == Tls.CERTIFICATES_OF_ALL && !clientPort)
      || (clientsHaveCredential && !has(Caller.SERVER) && !serversHaveCertificates() && !clientPort)
      || (onOneRouter && handler && secrets.isEmpty())
      || (onOneRouter && has(Caller.OPERATOR) && !has(Caller.CLIENT) && !handler);
  }

  /** True if a stranger beyond the loopback could use some route, although nobody has asked for that. */
  boolean wouldBeOpen() {
    return hosting != Hosting.LOOPBACK && !insecure && Stream.of(Right.values())
      .anyMatch(right -> admits(Caller.STRANGER, right, true));
  }

  /** {@code isOwnRoute} is true for a route of the application, which is mounted even if those of clients are not. */
  boolean admits(Caller caller, Right right, boolean isOwnRoute) {
    boolean needsCertificate = needsCertificate(right);
    if (failsHandshake(caller, right)) {
      return false;
    } else if (right == Right.SERVER) {
      boolean hasWrongSecret = has(Caller.SERVER) && caller.sendsSecret && caller != Caller.SERVER;
      return !hasWrongSecret && passesAsServer(caller, needsCertificate);
    }
    boolean isServed = isOwnRoute || !isMounted() || clientPort || handler || has(Caller.CLIENT);
    return isServed && passesAsClient(caller, needsCertificate) && (!handler || caller.isUser())
      && (right == Right.CLIENT || !has(Caller.OPERATOR) || caller == Caller.OPERATOR);
  }

  private boolean needsCertificate(Right right) {
    return right == Right.SERVER || !clientPort ? serversHaveCertificates() : tls == Tls.CERTIFICATES_OF_ALL;
  }

  /** True if the library's port does not even let the caller connect. */
  boolean failsHandshake(Caller caller, Right right) {
    return needsCertificate(right) && !caller.hasCertificate && !isMounted();
  }

  private boolean passesAsServer(Caller caller, boolean needsCertificate) {
    return (has(Caller.SERVER) && caller == Caller.SERVER)
      || ((!has(Caller.SERVER) || insecure) && (!needsCertificate || caller.hasCertificate));
  }

  private boolean passesAsClient(Caller caller, boolean needsCertificate) {
    if (tls == Tls.CERTIFICATES_OF_ALL && !caller.hasCertificate) {
      return false;
    } else if (caller != Caller.SERVER && has(caller)) {
      return true;
    }
    return !has(Caller.CLIENT)
      && (handler || tls == Tls.CERTIFICATES_OF_ALL || passesAsServer(caller, needsCertificate));
  }
}
