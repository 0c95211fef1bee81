package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The first round of the script {@code roll}, with a stand-in for kubectl. */
@DisabledOnOs(OS.WINDOWS)
class RollScriptTest {

  /**
   * A stand-in for kubectl that records its requests. The StatefulSet has three replicas by default, and an unrelated
   * StatefulSet has an old pod.
   */
  static final String KUBECTL = """
    echo "$*" >> "$REQUESTS"
    case "$*" in
      *.metadata.namespace*) echo default ;;
      *.metadata.generation*) echo "1 ${REPLICAS:-3} 1 new $TEMPLATE" ;;
      'get pods -l statefulset.kubernetes.io/pod-name '*)
        echo "$PODS"; echo 'StatefulSet/other,other-0,old,False,false,,true,,,' ;;
      'get persistentvolumeclaims '*) printf '%s\\n' data-a-0,Bound, data-a-b-7,Bound, data-b-7,Bound, $CLAIMS ;;
      exec*'rafty members') [ -n "$MEMBERS" ] && printf '%s  address  voter  1\\n' SERVER $MEMBERS ;;
      exec*"rafty ${FAILING:-nothing}") exit 1 ;;
      create*) cat ;;
    esac
    """;

  /** For each state of a pod: its Ready condition, whether its startup probe has passed, and its deletion time. */
  private static final Map<String, String> STATES = Map.of("ready", "True,true,", "unready", "False,true,",
    "crashing", "False,false,", "pending", ",,", "stopping", "True,true,2030-01-01T00:00:00Z");

  private static final String PLAIN = ",,,,,";

  /** For each mode of a pod: the values of its variables for maintenance, TLS, three secrets, one, and insecure. */
  private static final Map<String, String> MODES = Map.of("plain", PLAIN, "idle", "true,,,,,", "tls", ",/keys,,,,",
    "secrets", ",,/secrets,,,", "secret", ",,,/secrets/servers,,", "strict", ",,,/secrets/servers,false,",
    "insecure", ",,,,true,", "both", ",,,/secrets/servers,true,", "both-tls", ",/keys,/secrets,,true,");

  private final Map<String, String> variables = new HashMap<>();

  @TempDir
  private Path folder;

  /** Runs the script. Each pod is described as "old" or "new", with a state and an optional mode. */
  private Shell.End roll(String set, String template, String states, String... options) throws IOException {
    String[] each = states.split(", ");
    String pods = IntStream.range(0, each.length).mapToObj(i -> {
      String[] words = (each[i] + " plain").split(" ");
      return String.join(",", "StatefulSet/" + set, set + "-" + i, words[0], STATES.get(words[1]), MODES.get(words[2]));
    }).collect(Collectors.joining("\n"));
    Shell.standIn(folder, "kubectl", KUBECTL);
    Shell.standIn(folder, "sleep", "exit 99");
    variables.putAll(Map.of("PODS", pods, "TEMPLATE", template, "REQUESTS", folder + "/requests"));
    return Shell.run(folder, variables,
      Stream.of(List.of("sh", "kubernetes/roll"), List.of(options), List.of(set)).flatMap(List::stream).toList());
  }

  private String firstRound(String set, String states) throws IOException {
    return roll(set, PLAIN + "rafty", states).printed().strip();
  }

  private String requests() throws IOException {
    return Files.readString(folder.resolve("requests"));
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
    assertEquals(expected, roll("a", PLAIN + "rafty", states, "--hook", "86400").printed().strip());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    old ready, old ready, old ready   | nothing  | true
    old ready, old ready, old ready   | snapshot | true
    old ready, old ready, old ready   | status   | false
    old ready, old ready, new ready   | nothing  | false
    old ready, older ready, old ready | nothing  | false
    old ready, old unready, old ready | nothing  | false
    """)
  void onlyHealthyPodsOfOneRevisionTakeASnapshotAndTheRollGoesOnAnyway(String states, String failing, boolean isAsked)
    throws IOException {
    variables.put("FAILING", failing);
    firstRound("a", states);
    String beforeEviction = requests().substring(0, requests().indexOf("/eviction"));
    assertEquals(isAsked, beforeEviction.contains("rafty snapshot"), beforeEviction);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    idle    | old ready, old ready, old ready
    idle    | old unready, old crashing, new ready idle
    idle    | old crashing, old crashing, old crashing
    plain   | old ready idle, old ready idle, old ready idle
    plain   | new ready, old ready idle, old ready idle
    tls     | old ready, old ready, old crashing
    tls     | old unready, old unready, old unready
    plain   | old ready tls, old ready tls, old ready tls
    secrets | old ready, old ready, old ready
    plain   | old ready secrets, old ready secrets, new unready
    secret  | old ready, old ready, old ready
    both-tls | old ready, old ready, old ready
    """)
  @Tag("full")
  void afterASwitchOfMaintenanceOrSecurityNothingIsEvictedAndOnlyTheHookSucceeds(String mode, String states)
    throws IOException {
    Shell.End byHand = roll("a", MODES.get(mode) + "rafty", states);
    Shell.End hook = roll("a", MODES.get(mode) + "rafty", states, "--hook", "86400");

    assertEquals(List.of(1, 0), List.of(byHand.code(), hook.code()), hook::printed);
    assertTrue(hook.printed().contains("restart all pods at once, run: kubectl -n default delete pod -l app=a"));
    assertEquals(hook.printed(), byHand.printed());
    assertFalse(requests().contains("eviction"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    secret   | old ready, old ready, old ready
    strict   | old ready insecure, old ready insecure, old ready insecure
    secrets  | old ready, old ready, old ready both
    insecure | old ready secret, old ready secret, old ready secret
    """)
  void theSecretIsNotSwitchedWithoutInsecure(String mode, String states) throws IOException {
    Shell.End end = roll("a", MODES.get(mode) + "rafty", states);
    assertEquals(1, end.code());
    assertTrue(end.printed().contains("First roll out the secret together with \"insecure\""), end::printed);
    assertFalse(requests().contains("eviction"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    both     | old ready, old ready, old ready                      | replacing a-2
    both     | old ready, new ready both, new ready both            | replacing a-0
    secret   | old ready both, old ready both, old ready both       | replacing a-2
    secret   | old ready both, old ready both, new ready secret     | replacing a-1
    secret   | old ready, old ready both, old ready both            | replacing a-0
    both     | old ready secret, old ready secret, old ready secret | replacing a-2
    insecure | old ready both, old ready both, old ready both       | replacing a-2
    insecure | old ready, old ready, old ready                      | replacing a-2
    secrets  | old ready secret, old ready secret, old ready secret | replacing a-2
    """)
  void withInsecureTheSecretIsSwitchedOnePodAtATime(String mode, String states, String expected) throws IOException {
    assertEquals(expected, roll("a", MODES.get(mode) + "rafty", states).printed().strip());
    assertEquals(expected, roll("a", MODES.get(mode) + "rafty", states, "--hook", "86400").printed().strip());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    tls   | old ready tls, old ready tls, old ready tls    | replacing a-2
    idle  | old ready idle, old ready idle, old ready idle | replacing a-2
    plain | new ready, old unready tls, new ready          | replacing a-1
    idle  | new ready idle, new ready idle, old stopping   | waiting: 2 of 3 pods are ready
    """)
  @Tag("full")
  void withoutASwitchTheHookRollsInEveryMode(String mode, String states, String expected) throws IOException {
    assertEquals(expected, roll("a", MODES.get(mode) + "rafty", states, "--hook", "86400").printed().strip());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    new ready, new ready, old ready idle | replacing a-2
    old ready idle, new ready, new ready | replacing a-0
    old ready, old ready idle, old ready | replacing a-1
    """)
  @Tag("full")
  void aSingleIdlePodBesideARunningMajorityIsReplacedFirst(String states, String expected) throws IOException {
    assertEquals(expected, firstRound("a", states));
    assertEquals(expected, roll("a", PLAIN + "rafty", states, "--hook", "86400").printed().strip());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    old crashing, old ready, new crashing    | waiting: 1 of 3 pods are ready
    old crashing, old unready, new pending   | waiting: 0 of 3 pods are ready
    old crashing, old ready, old stopping    | waiting: 1 of 3 pods are ready
    old crashing, old ready                  | waiting: 1 of 3 pods are ready
    old crashing, old unready, new unready   | replacing a-0
    old crashing, old crashing, new crashing | replacing a-1
    new crashing, new unready, old pending   | replacing a-2
    """)
  @Tag("full")
  void theHookGivesAnUnprovenTemplateToASecondPodOnlyIfNoOldServerRuns(String states, String expected)
    throws IOException {
    assertEquals(expected, roll("a", PLAIN + "rafty", states, "--hook", "86400").printed().strip());
  }

  /** All remaining pods are old and ready. The claims of the former pods still exist. */
  private Shell.End rollAfterScaling(int before, int after, String members, String... options) throws IOException {
    variables.putAll(Map.of("REPLICAS", String.valueOf(after), "MEMBERS", members, "CLAIMS",
      IntStream.range(1, before).mapToObj(i -> "data-a-" + i + ",Bound,").collect(Collectors.joining(" "))));
    return roll("a", PLAIN + "rafty", String.join(", ", Collections.nCopies(after, "old ready")), options);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    5 | 3 | a-0 a-1 a-2 a-3 a-4 | members: a-3 a-4
    5 | 3 | a-0 a-1 a-2 a-3     | members: a-3
    5 | 3 | ''                  | members: a-3 a-4
    3 | 2 | a-0 a-1 a-2         | members: a-2
    """)
  @Tag("full")
  void noServerIsStoppedIfMembersWithoutAPodLeaveTooFewVoters(int before, int after, String members, String named)
    throws IOException {
    Shell.End byHand = rollAfterScaling(before, after, members);
    assertTrue(byHand.printed().contains(named + "\n"), byHand::printed);
    Shell.End laterHook = rollAfterScaling(before, after, members, "--hook", "86400");
    variables.put("SCALING_DOWN", "true");
    Shell.End firstHook = rollAfterScaling(before, after, members, "--hook", "86400");

    assertEquals(List.of(1, 0, 3), List.of(byHand.code(), firstHook.code(), laterHook.code()));
    assertTrue(firstHook.printed().contains("rafty remove"), firstHook::printed);
    assertFalse(requests().contains("eviction"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    5 | 3 | a-0 a-1 a-2         | replacing a-2
    3 | 1 | a-0                 | replacing a-0
    5 | 4 | a-0 a-1 a-2 a-3 a-4 | replacing a-3
    1 | 1 | ''                  | replacing a-0
    """)
  @Tag("full")
  void aRollContinuesIfTheFormerPodsWereRemovedOrEnoughVotersRemain(int before, int after, String members,
    String expected) throws IOException {
    assertEquals(expected, rollAfterScaling(before, after, members).printed().strip());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    data-a-3,Pending, data-a-4,Bound,2030 | plain | old ready, old ready, old ready                | replacing a-2
    data-a-3,Bound, data-a-4,Bound,       | plain | old unready, old crashing, old unready         | replacing a-1
    data-a-3,Bound, data-a-4,Bound,       | plain | old unready, old unready, old unready          | replacing a-2
    data-a-3,Bound, data-a-4,Bound,       | idle  | old ready idle, old ready idle, old ready idle | replacing a-2
    """)
  @Tag("full")
  void theHookIgnoresUnusedClaimsAndAllClaimsIfThereIsNoQuorumToLose(String claims, String mode, String states,
    String expected) throws IOException {
    variables.put("CLAIMS", claims);
    assertEquals(expected, roll("a", MODES.get(mode) + "rafty", states, "--hook", "86400").printed().strip());
  }

  @Test
  void ifAllServersCrashOnlyAPersonMayRollOutASwitchOfSecurity() throws IOException {
    String states = "old crashing tls, old crashing tls, old crashing tls";
    assertEquals(0, roll("a", PLAIN + "rafty", states, "--hook", "86400").code());
    assertFalse(requests().contains("eviction"));
    assertEquals("replacing a-2", firstRound("a", states));
  }

  @Test
  void withABrokenImageTheHookFailsAtItsDeadlineAndEvictsNoSecondServer() throws IOException {
    Shell.End end = roll("a", PLAIN + "rafty", "old ready, old ready, new pending", "--hook", "0");
    assertEquals(3, end.code());
    assertTrue(end.printed().contains("new down a-2"), end::printed);
    assertFalse(requests().contains("eviction"));
  }

  @ParameterizedTest
  @CsvSource({"rafty, rafty", "proxy rafty, rafty", "own proxy, own"})
  void onlyTheContainerOfTheServerCountsAsStarted(String containers, String server) throws IOException {
    roll("a", PLAIN + containers, "new ready, new ready, new ready");
    assertTrue(requests().contains(".containerStatuses[?(@.name==\"" + server + "\")].started"), requests());
  }
}
