package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.JksOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SSLOptions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SecurityOptionsTest {

  private static SecurityOptions all() {
    return new SecurityOptions().setKeyPath("k.p12").setTrustPath("t.jks").setStorePasswordPath("p")
      .setRequireCertificates(false).setRequireClientCertificates(true).setVerifyHosts(false).setSecretPath("s")
      .setClientSecretPath("c").setOperatorSecretPath("o").setHostNames(List.of("n")).setReloadInterval(1)
      .setClientHost("h").setClientPort(2).setMaxHeaderBytes(300).setMaxConnections(4).setIdleTimeout(5)
      .setInsecure(true).setRolesPath("r")
      .setSsl(new SSLOptions().setEnabledSecureTransportProtocols(Set.of("TLSv1.3")).addCrlPath("crl"));
  }

  private static RaftOptions node(SecurityOptions security) {
    return new RaftOptions().setNodeId("a").setSecurity(security);
  }

  @Test
  void everyOptionSurvivesJson() {
    JsonObject json = node(all()).toJson();
    assertEquals(json, new RaftOptions(json).toJson());
    assertEquals(json, new RaftOptions(node(all())).validate().toJson());
    JsonObject security = json.getJsonObject("security");
    JsonObject defaults = new SecurityOptions().toJson();
    // a key has two forms, and this one needs no certPath
    security.fieldNames().stream().filter(name -> !name.equals("certPath"))
      .forEach(name -> assertFalse(security.getValue(name).equals(defaults.getValue(name)), name));
  }

  @Test
  void keysSetInCodeAreCopiedButNeverWrittenToJson() {
    RaftOptions options = node(new SecurityOptions()
      .setKeyCertOptions(new JksOptions().setPath("k").setPassword("hush"))
      .setTrustOptions(new PemTrustOptions().addCertPath("t")));
    assertTrue(new RaftOptions(options).validate().getSecurity().isTls());
    assertFalse(options.toJson().encode().contains("hush"));
    assertThrows(IllegalArgumentException.class, () -> new RaftOptions(options.toJson()));
  }

  @Test
  void otherTlsOptionsAreThoseOfVertxButDurationsMayHaveUnits() {
    JsonObject ssl = new JsonObject().put("enabledSecureTransportProtocols", new JsonArray().add("TLSv1.3"))
      .put("enabledCipherSuites", new JsonArray().add("TLS_AES_256_GCM_SHA384")).put("sslHandshakeTimeout", "3s");
    SSLOptions read = new SecurityOptions(new JsonObject().put("ssl", ssl)).getSsl();
    assertEquals(Set.of("TLSv1.3"), read.getEnabledSecureTransportProtocols());
    assertEquals(Set.of("TLS_AES_256_GCM_SHA384"), read.getEnabledCipherSuites());
    assertEquals(3000, read.getSslHandshakeTimeoutUnit().toMillis(read.getSslHandshakeTimeout()));
    assertEquals(10_000, new SecurityOptions().toJson().getJsonObject("ssl").getInteger("sslHandshakeTimeout"));
    for (String unknown : List.of("enabledProtocols", "useAlpn", "keyCertOptions", "sslHandshakeTimeoutUnit")) {
      String refused = assertThrows(IllegalArgumentException.class, () -> new SecurityOptions(
        new JsonObject().put("ssl", new JsonObject().put(unknown, "x")))).getMessage();
      assertTrue(refused.startsWith("unknown option 'security.ssl." + unknown + "'; known: crlPaths, "), refused);
    }
    String bytes = assertThrows(IllegalArgumentException.class, () -> new SecurityOptions(
      new JsonObject().put("ssl", new JsonObject().put("crlValues", new JsonArray().add("?"))))).getMessage();
    assertTrue(bytes.startsWith("option 'security.ssl' cannot be parsed by Vert.x: "), bytes);
  }

  @Test
  void wrongOptionsAreNamedWithoutTheirValues() {
    for (JsonObject wrong : new JsonObject[] {new JsonObject().put("secret", "hush"), new JsonObject()
      .put("secretPath", new JsonObject().put("a", "hush")), new JsonObject().put("keyCertOptions", "hush")}) {
      String refused = assertThrows(IllegalArgumentException.class,
        () -> new RaftOptions(new JsonObject().put("security", wrong))).getMessage();
      assertTrue(refused.contains("security." + wrong.fieldNames().iterator().next()), refused);
      assertFalse(refused.contains("hush"), refused);
    }
  }

  private static void refused(String name, SecurityOptions options) {
    String refused = assertThrows(IllegalArgumentException.class, () -> node(options).setPort(8080).validate())
      .getMessage();
    assertTrue(refused.startsWith("option 'security." + name + "' is "), refused);
  }

  @Test
  void insecureOrContradictoryOptionsAreRefused() {
    refused("certPath", new SecurityOptions().setKeyPath("k.pem").setTrustPath("t.pem"));
    refused("certPath", new SecurityOptions().setCertPath("c.pem"));
    refused("trustPath", new SecurityOptions().setKeyPath("k.pem").setCertPath("c.pem"));
    refused("trustPath", new SecurityOptions().setTrustPath("t.pem"));
    refused("storePasswordPath", new SecurityOptions().setKeyPath("k.P12").setTrustPath("t.pem"));
    refused("storePasswordPath", new SecurityOptions().setStorePasswordPath("p"));
    refused("requireClientCertificates", new SecurityOptions().setRequireClientCertificates(true).setClientPort(1));
    refused("requireClientCertificates", new SecurityOptions().setKeyPath("k").setCertPath("c").setTrustPath("t")
      .setRequireClientCertificates(true));
    refused("keyCertOptions", all().setKeyCertOptions(new JksOptions()));
    refused("trustOptions", all().setTrustOptions(new PemTrustOptions()));
    refused("clientSecretPath", new SecurityOptions().setClientSecretPath("c"));
    refused("clientPort", new SecurityOptions().setClientPort(8080));
    refused("clientPort", new SecurityOptions().setClientPort(65_536));
    refused("maxConnections", new SecurityOptions().setMaxConnections(0));
    refused("maxHeaderBytes", new SecurityOptions().setMaxHeaderBytes(1));
    refused("idleTimeout", new SecurityOptions().setIdleTimeout(-1));
    refused("reloadInterval", new SecurityOptions().setReloadInterval(-1));
    refused("ssl", new SecurityOptions().setSsl(new SSLOptions().addCrlPath("crl")));
    refused("ssl.enabledSecureTransportProtocols", all().setSsl(new SSLOptions()
      .setEnabledSecureTransportProtocols(Set.of())));
    refused("ssl.enabledSecureTransportProtocols", all().setSsl(new SSLOptions()
      .addEnabledSecureTransportProtocol("TLSv1.1")));
    refused("ssl.sslHandshakeTimeout", all().setSsl(new SSLOptions().setSslHandshakeTimeout(0)));
    refused("ssl", all().setSsl(new SSLOptions().addKeyExchangeGroup("x25519")));
    refused("ssl.keyCertOptions", all().setSsl(new SSLOptions().setKeyCertOptions(new JksOptions())));
    refused("ssl.trustOptions", all().setSsl(new SSLOptions().setTrustOptions(new JksOptions())));
  }
}
