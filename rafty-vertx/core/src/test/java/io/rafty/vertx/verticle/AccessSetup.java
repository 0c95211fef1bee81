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
record AccessSetup(Hosting hosting, Set<Caller> secrets, Tls tls, boolean clientPort, Entrance entrance,
                   boolean insecure) {

  enum Hosting { LOOPBACK, ALL_INTERFACES, GROUPS, MOUNTED }

  enum Tls { NONE, ENCRYPTION_ONLY, CERTIFICATES_OF_SERVERS, CERTIFICATES_OF_ALL }

  enum Right { SERVER, CLIENT, OPERATOR }

  /** How callers are identified beside the secrets. An optional login reads a header of its own, and rejects nobody. */
  enum Entrance { NONE, OPTIONAL_LOGIN, JWT, OAUTH2, BASIC, FILTER, ROLES }

  enum Caller {
    STRANGER(false, false),
    GUESSER(true, false),
    CERTIFICATE_HOLDER(false, true),
    /** Has a login, or the role of a writer. */
    USER(false, true),
    /** A user who is declared an operator, or has that role. */
    ADMIN(false, true),
    SERVER(true, true),
    CLIENT(true, true),
    OPERATOR(true, true);

    final boolean sendsSecret;
    final boolean hasCertificate;

    Caller(boolean sendsSecret, boolean hasCertificate) {
      this.sendsSecret = sendsSecret;
      this.hasCertificate = hasCertificate;
    }

    boolean isUser() {
      return this == USER || this == ADMIN;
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
          for (int flags = 0; flags < 4; flags++) {
            for (Entrance entrance : Entrance.values()) {
              all.add(new AccessSetup(hosting, secrets, tls, (flags & 1) != 0, entrance, (flags & 2) != 0));
            }
          }
        }
      }
    }
    return all.stream().filter(AccessSetup::isWorthItsTime).toList();
  }

  /** The optional login meets every other option, so the other logins and the filter need not. */
  private boolean isWorthItsTime() {
    boolean isTypical = hosting != Hosting.LOOPBACK && (has(Caller.SERVER) || secrets.isEmpty());
    return switch (entrance) {
      case NONE, OPTIONAL_LOGIN -> true;
      case JWT, OAUTH2, BASIC, FILTER -> tls == Tls.NONE && !insecure && clientPort == secrets.isEmpty()
        && (isTypical || secrets.isEmpty());
      case ROLES -> isTypical && (tls == Tls.NONE || (tls != Tls.ENCRYPTION_ONLY && secrets.size() < 2 && !insecure));
    };
  }

  /** The default options and a single secret, and each entrance once. */
  boolean isUsual() {
    return tls == Tls.NONE && !clientPort && !insecure && Set.of(Caller.SERVER).containsAll(secrets)
      && (entrance == Entrance.NONE || (hosting == Hosting.MOUNTED && has(Caller.SERVER)));
  }

  boolean isMounted() {
    return hosting == Hosting.MOUNTED;
  }

  String host() {
    return hosting == Hosting.LOOPBACK ? "127.0.0.1" : "0.0.0.0";
  }

  List<Caller> callers() {
    return Stream.of(Caller.values()).filter(caller -> tls != Tls.NONE || caller != Caller.CERTIFICATE_HOLDER)
      .filter(caller -> !caller.isUser() || entrance != Entrance.NONE).toList();
  }

  private boolean hasLogin() {
    return entrance != Entrance.NONE && entrance != Entrance.FILTER && entrance != Entrance.ROLES;
  }

  private boolean has(Caller owner) {
    return secrets.contains(owner);
  }

  private boolean serversHaveCertificates() {
    return tls == Tls.CERTIFICATES_OF_SERVERS || tls == Tls.CERTIFICATES_OF_ALL;
  }

  /** True if the options would let clients pose as servers, or name a credential that no route would demand. */
  boolean isContradictory() {
    boolean clientsHaveCredential = hasLogin() || has(Caller.CLIENT) || has(Caller.OPERATOR);
    boolean onOneRouter = isMounted() && !clientPort;
    return (tls == Tls.CERTIFICATES_OF_ALL && !clientPort)
      || (clientsHaveCredential && !has(Caller.SERVER) && !serversHaveCertificates() && !clientPort)
      || (entrance == Entrance.ROLES && !has(Caller.SERVER) && (!clientPort || tls == Tls.CERTIFICATES_OF_ALL))
      || (onOneRouter && entrance != Entrance.NONE && secrets.isEmpty())
      || (onOneRouter && has(Caller.OPERATOR) && !has(Caller.CLIENT) && entrance == Entrance.NONE);
  }

  /** True if a stranger beyond the loopback could use some route, although nobody has asked for that. */
  boolean wouldBeOpen() {
    return hosting != Hosting.LOOPBACK && !insecure && Stream.of(Right.values())
      .anyMatch(right -> admits(Caller.STRANGER, right, "/own"));
  }

  /** The path {@code /own} is a route of the application, which is mounted even if those of clients are not. */
  boolean admits(Caller caller, Right right, String path) {
    boolean needsCertificate = needsCertificate(right);
    if (failsHandshake(caller, right)) {
      return false;
    } else if (right == Right.SERVER) {
      boolean hasWrongSecret = has(Caller.SERVER) && caller != Caller.SERVER
        && (caller.sendsSecret || (caller.isUser() && entrance == Entrance.ROLES));
      return !hasWrongSecret && passesAsServer(caller, needsCertificate);
    }
    boolean isOwnRoute = path.equals("/own");
    boolean isServed = isOwnRoute || !isMounted() || clientPort || entrance != Entrance.NONE || has(Caller.CLIENT);
    if (!isServed || (tls == Tls.CERTIFICATES_OF_ALL && !caller.hasCertificate) || !passesLogin(caller, isOwnRoute)) {
      return false;
    } else if (entrance == Entrance.ROLES && caller.isUser()) {
      return caller == Caller.ADMIN || List.of("/command", "/query", "/status").contains(path);
    }
    boolean hasCredential = hasCredentialOfClients(caller, needsCertificate);
    boolean isUser = hasLogin() && caller.isUser() && !has(Caller.CLIENT);
    if (right == Right.CLIENT) {
      return hasCredential || isUser;
    }
    return (isUser && caller == Caller.ADMIN)
      || (hasCredential && (!has(Caller.OPERATOR) || caller == Caller.OPERATOR));
  }

  private boolean passesLogin(Caller caller, boolean isOwnRoute) {
    return !hasLogin() || entrance == Entrance.OPTIONAL_LOGIN || caller.isUser()
      || (!isOwnRoute && has(caller) && caller != Caller.CLIENT);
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

  private boolean hasCredentialOfClients(Caller caller, boolean needsCertificate) {
    if (has(caller) && (caller != Caller.SERVER || !has(Caller.CLIENT))) {
      return true;
    } else if (has(Caller.CLIENT) || entrance == Entrance.ROLES) {
      return false;
    }
    // with a login, nobody passes merely because nothing is demanded
    return tls == Tls.CERTIFICATES_OF_ALL
      || (passesAsServer(caller, needsCertificate) && (needsCertificate || !hasLogin()));
  }
}
