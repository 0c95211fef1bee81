package io.rafty.vertx.cluster.internal.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.cluster.RaftClusterOptions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which processes on one machine form a cluster without any option. */
class ApplicationTest {

  @ParameterizedTest
  @CsvSource({"shop.Main, shop.Main, true", "shop.Main 8080, shop.Main 8081, true",
    "shop.jar --conf a.json, /opt/shop.jar --conf b.json, true", "shop.Main, bank.Main, false",
    "Launcher shop.Verticle -cluster, Launcher bank.Verticle -cluster, false",
    "/p/target/surefire/surefirebooter-1.jar /p, /p/target/surefire/surefirebooter-1.jar /p, false",
    "com.intellij.rt.junit.JUnitStarter -junit5 T, com.intellij.rt.junit.JUnitStarter -junit5 T, false"})
  void theCommandLineTellsProgramsApart(String one, String other, boolean together) {
    Application first = new Application("default", "", Application.program(one, 1));
    Application second = new Application("default", "", Application.program(other, 2));

    assertEquals(together, first.reasonToIgnore(second).isEmpty());
  }

  @Test
  void anyOptionOfDiscoveryTakesThePlaceOfTheCommandLine() {
    assertFalse(Application.of(new RaftClusterOptions()).program().isEmpty());
    for (RaftClusterOptions options : List.of(new RaftClusterOptions().setClusterName("shop"),
      new RaftClusterOptions().setPort(7800), new RaftClusterOptions().setDns("app"))) {
      assertEquals("", Application.of(options).program());
    }
  }

  @ParameterizedTest
  @CsvSource({"bank, a, ''", "default, bank, ''", "default, '', other"})
  void aMaskedAnswerGivesTheSameReasonAsAFullOne(String name, String dns, String program) {
    Application caller = new Application("default", dns.isEmpty() ? "" : "shop", program.isEmpty() ? "" : "own");
    Application there = new Application(name, dns, program);

    assertEquals(caller.reasonToIgnore(there).orElseThrow(),
      caller.reasonToIgnore(there.maskedFor(caller)).orElseThrow());
  }
}
