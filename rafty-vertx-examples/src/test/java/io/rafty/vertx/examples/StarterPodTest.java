package io.rafty.vertx.examples;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.examples.Typist.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The starter project without arguments, and with variables as the chart sets them. */
@DisabledOnOs(OS.WINDOWS)
@Tag("full")
class StarterPodTest {

  private static final String COMMANDS = """
    mkdir secrets
    for who in servers clients operators; do echo "made-up-secret-of-this-test-for-$who" > secrets/$who; done
    java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC example.Inventory > a.log 2>&1 &
    curl -sf --retry 200 --retry-delay 1 --retry-connrefused localhost:$RAFTY_WEB_PORT/stock/screws && echo
    ask() { curl -s -o /dev/null -w "$2 %{http_code}\\n" "${@:3}" "localhost:$1$2"; }
    for path in /health/live /health/ready /backup /metrics /health/cluster; do ask $RAFTY_WEB_PORT $path; done
    ask $RAFTY_CLIENT_PORT /backup
    for path in /backup /metrics /health/cluster; do
      ask $RAFTY_CLIENT_PORT $path -H "Authorization: Bearer $(cat secrets/operators)"
    done
    ls volume/hard-state""";

  private static final String SHOWN = """
    {"article":"screws","pieces":0}
    /health/live 200
    /health/ready 200
    /backup 404
    /metrics 404
    /health/cluster 404
    /backup 401
    /backup 200
    /metrics 200
    /health/cluster 200
    volume/hard-state
    """;

  @Test
  void theWebPortServesOnlyTheApplicationsRoutesAndTheProbes(@TempDir Path folder) throws IOException {
    List<String> ports = FreePorts.take(3).stream().map(String::valueOf).toList();
    Typist.in(folder, Map.of("CLASSPATH", System.getProperty("java.class.path"), "RAFTY_ID", "a",
        "RAFTY_WEB_PORT", ports.get(0), "RAFTY_PORT", ports.get(1), "RAFTY_CLIENT_PORT", ports.get(2),
        "RAFTY_DATA", "volume", "RAFTY_SECRETS_FOLDER", "secrets"))
      .run(List.of(new Step("", false, COMMANDS, SHOWN)), Duration.ofMinutes(4));
  }
}
