package io.rafty.vertx.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.benchmarks.load.Work;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Wrong arguments are refused before anything is measured, with their names and the allowed values. */
class ChoicesTest {

  private static void refused(Executable what, String... said) {
    String message = assertThrows(UsageException.class, what).getMessage();
    for (String each : said) {
      assertTrue(message.contains(each), message);
    }
  }

  @Test
  void missingArgumentsHaveDefaults() {
    Choices choices = new Choices(List.of("rounds=5"));
    assertEquals(5, choices.number("rounds", 3, 1));
    assertEquals(2, choices.number("seconds", 2, 1));
    assertEquals(List.of(1, 256), choices.numbers("outstanding", "1,256", 1));
    choices.check();
  }

  @Test
  void anArgumentWithoutAValueIsRefused() {
    refused(() -> new Choices(List.of("rounds")), "rounds", "name=value");
  }

  @Test
  void anUnknownNameIsRefusedWithTheKnownOnes() {
    Choices choices = new Choices(List.of("round=1"));
    choices.number("rounds", 3, 1);
    refused(choices::check, "'round'", "rounds=3");
  }

  @Test
  void wrongNumbersAreRefused() {
    refused(() -> new Choices(List.of("rounds=three")).number("rounds", 3, 1), "rounds", "'three'");
    refused(() -> new Choices(List.of("rounds=0")).number("rounds", 3, 1), "rounds", "'0'", "1 or more");
    refused(() -> new Choices(List.of("nodes=")).numbers("nodes", "3", 1), "nodes", "empty");
  }

  @Test
  void anUnknownContenderIsRefusedWithTheKnownOnes() {
    refused(() -> new Compare(new Choices(List.of("contenders=rafty-vertx,Other"))), "'Other'", "SOFAJRaft");
  }

  @Test
  void ratiosNeedKnownRows() {
    refused(() -> new RatiosRun(new Choices(List.of("rows=shop"))), "'shop'", "shop-1024");
  }

  @Test
  void onlyTheChosenRowsAreMeasured() {
    assertEquals(List.of("distant", "heap"),
      RatioRow.chosen(new Choices(List.of("rows=heap,distant"))).stream().map(RatioRow::name).toList());
  }

  @Test
  void aSingleServerHasNoFollowerToMeasure() {
    refused(() -> new LoadRun(List.of(Work.Kind.READ_AT_FOLLOWER), false)
      .run(new Choices(List.of("nodes=1"))), "nodes", "follower");
  }

  @Test
  void nothingIsPublishedWithoutResults() {
    refused(() -> Compare.publish(new Choices(List.of("out=nowhere"))), "nowhere", "compare");
  }

  @Test
  void aClusterCannotBeWarmWhileItIsCold() {
    refused(() -> Timing.of(new Choices(List.of("warm-up=5"))), "warm-up", "11 or more");
  }

  @Test
  void aServerThatIsKilledCannotHaveALogInMemory() {
    refused(() -> ElectionRun.run(new Choices(List.of("log=memory"))), "memory", "loss=frozen");
  }
}
