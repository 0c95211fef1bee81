package io.rafty.vertx.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Manual;
import io.rafty.vertx.OptionsTable;
import io.rafty.vertx.internal.options.OptionTable;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftClusterOptionsTest {

  @Test
  void everyOptionHasATypeAndIsInTheManual() throws IOException {
    OptionTable table = new RaftClusterOptions().table();
    assertEquals(OptionsTable.fields(RaftClusterOptions.class), table.kinds().keySet());
    Manual.says("reference.adoc", "cluster-options", OptionsTable.of("cluster/RaftClusterOptions", table,
      tried -> new RaftClusterOptions(tried).validate()));
  }

  @Test
  void everyOptionSurvivesJsonAndACopy() {
    RaftClusterOptions options = new RaftClusterOptions(new JsonObject("""
      {"clusterName": "shop", "dns": "app", "peers": ["a:1", "[::1]:2"], "host": "::", "publicHost": "a", "port": 1,
       "publicPort": 2, "deadNodes": ["0b5c-41"],
       "loopbackPorts": 2, "expectedNodes": 2, "maxVoters": 7, "nodeTimeout": "9s", "joinTimeout": "2m",
       "leaveTimeout": 700, "onLostMajority": "CONTINUE", "dataFolder": "data", "sharedData": {"maxItems": 5000},
       "zone": "eu-1a", "eraseWithin": "1d", "security": {"secretPath": "secret"}}"""));
    JsonObject json = options.toJson();
    new RaftClusterOptions().toJson().forEach(standard ->
      assertNotEquals(standard.getValue(), json.getValue(standard.getKey()), standard.getKey()));
    assertEquals(9000, options.getNodeTimeout());
    assertEquals(json, new RaftClusterOptions(new JsonObject(json.encode())).toJson());
    RaftClusterOptions copy = new RaftClusterOptions(options);
    options.setDns("").validate().getSecurity().setSecretPath("other");
    options.getSharedData().setMaxItems(6000);
    assertEquals(json, copy.toJson());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    {"dsn": "app"}                         | unknown option 'dsn'; known: clusterName, dataFolder, deadNodes
    {"deadNodes": ["a:7700"]}              | option 'deadNodes' is ["a:7700"]; allowed: the node ids from the message
    {"dns": "app:7700"}                    | option 'dns' is 'app:7700'; allowed: one name without a port
    {"dns": "a, b"}                        | option 'dns' is 'a, b'
    {"dns": "${SERVICE}"}                  | option 'dns' is '${SERVICE}'
    {"dns": "app", "peers": ["a:1"]}       | option 'peers' is [a:1]; allowed: none if option 'dns' is set
    {"dns": "app", "port": 0}              | option 'port' is 0
    {"peers": ["a", "b"]}                  | option 'peers' is ["a","b"]; allowed: a list with one host:port
    {"peers": ["a:1,b:1"]}                 | option 'peers' is ["a:1,b:1"]
    {"peers": ["http://a:1/"]}             | option 'peers' is ["http://a:1/"]
    {"peers": ["a:77000"]}                 | 'a:77000' is not an address
    {"peers": ["a:1"], "expectedNodes": 2} | option 'expectedNodes' is 2; allowed: 0 to 1
    {"host": "0.0.0.0:7700"}               | option 'host' is '0.0.0.0:7700'; allowed: a host name or IP address
    {"publicHost": "0.0.0.0"}              | option 'publicHost' is '0.0.0.0'
    {"eraseWithin": "1m"}                  | option 'eraseWithin' is 60000; allowed: 0, or at least 1200000
    {"maxVoters": 4}                       | option 'maxVoters' is 4; allowed: an odd number
    {"nodeTimeout": 5}                     | option 'nodeTimeout' is 5; allowed: 500 to
    {"onLostMajority": "continue"}         | option 'onLostMajority' is 'continue'; allowed: WAIT or CONTINUE
    {"security": {"secret": "x"}}          | unknown option 'security.secret'
    """)
  void aMistakeIsNamedBeforeAnythingStarts(String json, String beginning) {
    String message = assertThrows(IllegalArgumentException.class,
      () -> RaftClusterManager.create(new RaftClusterOptions(new JsonObject(json)))).getMessage();
    assertTrue(message.startsWith(beginning), message);
  }
}
