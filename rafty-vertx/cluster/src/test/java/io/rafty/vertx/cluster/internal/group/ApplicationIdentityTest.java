package io.rafty.vertx.cluster.internal.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.cluster.RaftClusterOptions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which processes on one machine form a cluster if no option is set. */
class ApplicationIdentityTest {

  private static final String TESTS = "/p/target/surefire/surefirebooter-1.jar /p";
  private static final String MAVEN = "org.codehaus.plexus.classworlds.launcher.Launcher";

  @ParameterizedTest
  @CsvSource({"shop.Main, shop.Main, true", "shop.Main, bank.Main, true",
    "Launcher shop.Sender -cluster, Launcher shop.Receiver -cluster, true",
    MAVEN + " -q exec:java, shop.Main, true", MAVEN + " test, shop.Main, false",
    TESTS + ", " + TESTS + ", false", TESTS + ", shop.Main, false",
    "com.intellij.rt.junit.JUnitStarter -junit5 T, com.intellij.rt.junit.JUnitStarter -junit5 T, false"})
  void programsOnOneMachineFormAClusterExceptTests(String one, String other, boolean together) {
    RaftClusterOptions options = new RaftClusterOptions();

    assertTogether(together, node(options, one, 1), node(options, other, 2));
  }

  @ParameterizedTest
  @CsvSource({"shop.Main 8080, shop.Main 8081, true", "shop.jar --conf a.json, /opt/shop.jar --conf b.json, true",
    "shop.Main, bank.Main, false", "Launcher shop.Verticle -cluster, Launcher bank.Verticle -cluster, false"})
  void theCommandLineSeparatesProgramsWithDataFolders(String one, String other, boolean together) {
    RaftClusterOptions options = new RaftClusterOptions().setDataFolder("data");

    assertTogether(together, node(options, one, 1), node(options, other, 2));
  }

  @Test
  void aProgramWithADataFolderIgnoresOneWithout() {
    assertTogether(false, node(new RaftClusterOptions().setDataFolder("data"), "shop.Main", 1),
      node(new RaftClusterOptions(), "bank.Main", 2));
  }

  @Test
  void anOptionOfDiscoveryOverridesTheCommandLineButAdmitsNoOtherTestRun() {
    ApplicationIdentity durable = node(new RaftClusterOptions().setDataFolder("data"), "shop.Main", 1);
    for (RaftClusterOptions options : List.of(new RaftClusterOptions().setPort(7701),
      new RaftClusterOptions().setPeers(List.of("localhost:7700")))) {
      assertTogether(true, node(options, TESTS, 1), node(options, TESTS, 2));
      assertTogether(true, durable, node(options, "bank.Main", 2));
      assertTogether(true, ApplicationIdentity.of(new RaftClusterOptions()), ApplicationIdentity.of(options));
      assertTogether(false, node(new RaftClusterOptions(), TESTS, 1), node(options, "bank.Main", 2));
    }
  }

  @ParameterizedTest
  @CsvSource({"bank, a, ''", "default, bank, ''", "default, '', other"})
  void aMaskedAnswerGivesTheSameReasonAsAFullOne(String name, String dns, String program) {
    ApplicationIdentity caller = new ApplicationIdentity("default", dns.isEmpty() ? "" : "shop",
      program.isEmpty() ? "" : "own", dns.isEmpty());
    ApplicationIdentity there = new ApplicationIdentity(name, dns, program, false);

    assertEquals(caller.reasonToIgnore(there).orElseThrow(),
      caller.reasonToIgnore(there.maskedFor(caller)).orElseThrow());
  }

  private static ApplicationIdentity node(RaftClusterOptions options, String commandLine, long pid) {
    return ApplicationIdentity.of(options, ApplicationIdentity.program(commandLine, pid));
  }

  private static void assertTogether(boolean together, ApplicationIdentity one, ApplicationIdentity other) {
    assertEquals(List.of(together, together), List.of(accepts(one, other), accepts(other, one)));
  }

  /** As over HTTP: a node that ignores its caller sends a masked response. */
  private static boolean accepts(ApplicationIdentity caller, ApplicationIdentity there) {
    return caller.reasonToIgnore(there.reasonToIgnore(caller).isPresent() ? there.maskedFor(caller) : there).isEmpty();
  }
}
