package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The first round of the script {@code roll}, with a stand-in for kubectl. */
@DisabledOnOs(OS.WINDOWS)
class RollScriptTest {

  /** The set has three replicas. Another set has an old pod. */
  private static final String KUBECTL = """
    case "$*" in
      *.metadata.namespace*) echo default ;;
      *.metadata.generation*) echo 1 3 1 new ;;
      'get pods -l statefulset.kubernetes.io/pod-name '*)
        echo "$PODS"; echo 'StatefulSet/other,other-0,old,False,false,' ;;
      create*) cat ;;
    esac
    """;

  /** The condition Ready, whether the startup probe has passed, and the time of the deletion. */
  private static final Map<String, String> STATES = Map.of("ready", "True,true,", "unready", "False,true,",
    "crashing", "False,false,", "pending", ",,", "stopping", "True,true,2030-01-01T00:00:00Z");

  @TempDir
  private Path folder;

  private String firstRound(String set, String states) throws IOException {
    String[] each = states.split(", ");
    String pods = IntStream.range(0, each.length).mapToObj(i -> String.join(",", "StatefulSet/" + set, set + "-" + i,
      each[i].split(" ")[0], STATES.get(each[i].split(" ")[1]))).collect(Collectors.joining("\n"));
    Shell.standIn(folder, "kubectl", KUBECTL);
    Shell.standIn(folder, "sleep", "exit 1");
    return Shell.run(folder, Map.of("PODS", pods), List.of("sh", "kubernetes/roll", set)).printed().strip();
  }

  @ParameterizedTest
  @ValueSource(strings = {"rafty", "shop-rafty"})
  void rollFindsThePodsOfItsSetWhateverTheirLabels(String set) throws IOException {
    assertEquals("all 3 pods have revision new, and are ready", firstRound(set, "new ready, new ready, new ready"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    old ready, old ready, old ready             | replacing a-2
    old ready, old ready, new ready             | replacing a-1
    old ready, old unready, old ready           | replacing a-1
    old pending, old ready, old ready           | replacing a-0
    old crashing, old crashing, new unready     | replacing a-1
    old unready, old unready, old unready       | replacing a-2
    old ready, old ready, new unready           | waiting: 2 of 3 pods are ready
    old ready, old ready, old stopping          | waiting: 2 of 3 pods are ready
    old ready, old ready                        | waiting: 2 of 3 pods are ready
    old ready, old unready, new crashing        | waiting: 1 of 3 pods are ready
    new ready, new ready, new ready, old stopping | waiting: 3 of 3 pods are ready
    """)
  void noRunningServerIsStoppedWhileAnotherIsBeingReplaced(String states, String expected) throws IOException {
    assertEquals(expected, firstRound("a", states));
  }
}
