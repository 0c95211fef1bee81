package io.rafty.vertx.examples;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.examples.Typist.Step;
import io.rafty.vertx.tool.Rafty;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the script {@code raise-ids} against the starter project, with a secret and a key in the format of cert-manager.
 */
@EnabledOnOs(OS.LINUX)
@Tag("full")
class StarterTlsPodTest {

  private static final String COMMANDS = """
    PATH=$PWD/bin:$PATH
    mkdir keys
    openssl rand -hex 32 > secret
    openssl genrsa -traditional -out keys/key.pem 2048 2> /dev/null
    openssl req -x509 -key keys/key.pem -subj /CN=a -addext subjectAltName=DNS:localhost -out keys/cert.pem
    cp keys/cert.pem keys/ca.pem
    java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC example.Inventory > a.log 2>&1 &
    web=localhost:$RAFTY_WEB_PORT
    curl -sf --retry 200 --retry-delay 1 --retry-connrefused $web/stock/screws && echo
    "$CHART"/raise-ids a 5000
    "$CHART"/raise-ids a 5000
    "$CHART"/raise-ids a 7 2>&1 || echo "exit code $?"
    curl -sf -X POST $web/stock/screws/1 && echo
    curl -sf -X POST $web/holds/screws/1/600 && echo
    "$CHART"/raise-ids a 9000 no-such-group > /dev/null 2>&1 || echo "exit code $?"
    "$CHART"/raise-ids a many 2> /dev/null || echo "exit code $?"
    """.strip();

  private static final String SHOWN = """
    {"article":"screws","pieces":0}
    All new ids are above 5000
    All new ids are above 5000
    No id was raised, because the ids are already at 5000. Keep the callers away, and pass a number above all ids \
    that were handed out before the restore
    exit code 1
    {"article":"screws","pieces":1}
    5001
    exit code 1
    exit code 64
    """;

  @Test
  void theScriptRaisesTheIdsWithThePodsOwnCredentials(@TempDir Path folder) throws Exception {
    SecurityPage.assumeOpenssl();
    Shell.standIn(Files.createDirectory(folder.resolve("bin")), "kubectl", "shift 3; TMPDIR=$PWD exec \"$@\"");
    Shell.standIn(folder.resolve("bin"), "rafty", "RAFTY_SERVERS=localhost:$RAFTY_CLIENT_PORT exec java"
      + " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC " + Rafty.class.getName() + " \"$@\"");
    List<String> ports = FreePorts.take(3).stream().map(String::valueOf).toList();
    Map<String, String> variables = new HashMap<>(Map.of("RAFTY_ID", "a", "RAFTY_WEB_PORT", ports.get(0),
      "RAFTY_PORT", ports.get(1), "RAFTY_ADDRESS", "localhost:" + ports.get(1), "RAFTY_CLIENT_PORT", ports.get(2),
      "RAFTY_TLS", "keys", "RAFTY_CA", "keys/ca.pem", "RAFTY_SERVER_SECRET_FILE", "secret",
      "RAFTY_SECRET_FILE", "secret"));
    variables.put("CLASSPATH", System.getProperty("java.class.path"));
    variables.put("CHART", Path.of("kubernetes", "chart").toAbsolutePath().toString());
    Typist.in(folder, variables).run(List.of(new Step("", false, COMMANDS, SHOWN)), Duration.ofMinutes(4));
  }
}
