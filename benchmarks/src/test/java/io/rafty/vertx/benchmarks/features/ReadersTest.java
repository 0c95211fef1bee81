package io.rafty.vertx.benchmarks.features;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** How the events that reach consumers, watches and browsers are counted. */
class ReadersTest {

  private final List<String> outcomes = new ArrayList<>();
  private final List<Answer> commands = new ArrayList<>();

  private Answer caller(String name) {
    return new Answer() {
      @Override
      public void answered() {
        outcomes.add(name);
      }

      @Override
      public void failed(Throwable cause) {
        outcomes.add(name + " failed");
      }
    };
  }

  @Test
  void aCommandEndsOnlyWhenAllReadersHaveItsChange() {
    Deliveries deliveries = new Deliveries(commands::add, 2);
    deliveries.make(caller("first"));
    deliveries.make(caller("second"));
    commands.forEach(Answer::answered);
    deliveries.delivered();
    assertEquals(List.of(), outcomes);
    deliveries.delivered();
    deliveries.delivered();
    assertEquals(List.of("first"), outcomes);
    deliveries.delivered();
    assertEquals(List.of("first", "second"), outcomes);
  }

  @Test
  void aFailedCommandLeavesNoCallerWaiting() {
    Deliveries deliveries = new Deliveries(commands::add, 1);
    deliveries.make(caller("first"));
    deliveries.make(caller("second"));
    deliveries.delivered();
    commands.getFirst().failed(new IllegalStateException());
    deliveries.delivered();
    assertEquals(List.of("first", "second failed"), outcomes);
  }

  @Test
  void eventsAreCountedWhereverTheStreamIsCut() {
    String stream = ":\n\nid: 1-d\n\nid: 2-d\ndata: {\"d\":\"data\"}\n\nid: 3-d\ndata: 7\n\n";
    for (int cut = 0; cut <= stream.length(); cut++) {
      AtomicInteger events = new AtomicInteger();
      EventCounter counter = new EventCounter(events::incrementAndGet);
      counter.handle(Buffer.buffer(stream.substring(0, cut)));
      counter.handle(Buffer.buffer(stream.substring(cut)));
      assertEquals(2, events.get(), "cut at " + cut);
    }
  }

  @Test
  void aConsumerIsJudgedByTheEventsWrittenInItsStep() {
    Sample sample = ConsumerLoads.ofConsumer(Sample.of(Metric.PER_SECOND, 1_000), 500, 2_000);
    assertEquals(List.of(250.0, 1_000.0), List.of(sample.get(Metric.PER_SECOND), sample.get(Metric.OFFERED)));
  }
}
