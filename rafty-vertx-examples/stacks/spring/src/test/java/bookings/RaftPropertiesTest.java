package bookings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rafty.vertx.RaftOptions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

class RaftPropertiesTest {

  private final MockEnvironment environment = new MockEnvironment().withProperty("rafty.node-id", "1");

  @Test
  void valuesMayHaveUnits() {
    RaftOptions options = RaftProperties.read(environment.withProperty("rafty.request-timeout", "3s")
      .withProperty("rafty.snapshots.logBytes", "2MB").withProperty("rafty.port", "9001")
      .withProperty("rafty.lease-reads", "true").withProperty("rafty.max-clock-drift", "0.2")
      .withProperty("rafty.peers[0]", "localhost:9001").withProperty("rafty.peers[1]", "localhost:9002"));

    assertThat(options.getNodeId()).isEqualTo("1");
    assertThat(options.getRequestTimeout()).isEqualTo(3000);
    assertThat(options.getSnapshots().getLogBytes()).isEqualTo(2 << 20);
    assertThat(options.getPort()).isEqualTo(9001);
    assertThat(options.isLeaseReads()).isTrue();
    assertThat(options.getMaxClockDrift()).isEqualTo(0.2);
    assertThat(options.getPeers()).containsExactly("localhost:9001", "localhost:9002");
  }

  private RaftOptions readWith(Map<String, Object> variables) {
    environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables));
    return RaftProperties.read(environment);
  }

  @Test
  void theServiceLinksOfKubernetesAreIgnored() {
    environment.withProperty("rafty.port", "9001");

    RaftOptions options = readWith(Map.of("RAFTY_PORT", "tcp://10.0.0.1:80", "RAFTY_SERVICE_HOST", "10.0.0.1",
      "RAFTY_SERVICE_PORT_HTTP", "80", "RAFTY_PORT_80_TCP_ADDR", "10.0.0.1", "RAFTY_WEB_PORT", "tcp://10.0.0.2:80"));

    assertThat(options.getPort()).isEqualTo(9001);
  }

  @ParameterizedTest
  @ValueSource(strings = {"RAFTY_ID", "RAFTY_NODE_ID", "RAFTY_OPTIONS", "RAFTY_SECRETS_FOLDER"})
  void aVariableThatWouldHaveNoEffectIsRejected(String name) {
    assertThatThrownBy(() -> readWith(Map.of(name, "a"))).hasMessageContaining("unknown property");
  }

  @Test
  void environmentVariablesTakePrecedence() {
    RaftOptions options =
      readWith(Map.of("RAFTY_NODEID", "b", "RAFTY_PEERS", "a:1,b:1", "RAFTY_SECURITY_SECRETPATH", "secret"));

    assertThat(options.getNodeId()).isEqualTo("b");
    assertThat(options.getPeers()).containsExactly("a:1", "b:1");
    assertThat(options.getSecurity().getSecretPath()).isEqualTo("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rafty.security.secret-file", "rafty.secret-path", "rafty.security-secret-path",
    "rafty.security.secret.path", "rafty.security.secret-path[0]", "rafty.peers.first"})
  void aMisspelledNameIsRejected(String name) {
    assertThatThrownBy(() -> RaftProperties.read(environment.withProperty(name, "secret"))).hasMessageContaining(name);
  }

  @Test
  void anInvalidValueIsRejected() {
    assertThatThrownBy(() -> RaftProperties.read(environment.withProperty("rafty.request-timeout", "3 weeks")))
      .hasMessageContaining("requestTimeout");
  }
}
