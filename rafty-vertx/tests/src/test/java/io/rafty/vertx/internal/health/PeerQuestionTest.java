package io.rafty.vertx.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the bodies of INSPECT requests, which servers of two releases exchange during an upgrade. */
class PeerQuestionTest {

  private static void hasBody(String body, PeerQuestion question) {
    assertEquals(body, question.toBuffer().toString());
    assertEquals(question, PeerQuestion.read(Buffer.buffer(body)));
  }

  @Test
  void theQuestionsOfTheLastReleaseKeepTheirBytes() {
    hasBody("", PeerQuestion.Report.FULL);
    hasBody("{\"reportWhileStarting\":true}", PeerQuestion.Report.WHILE_STARTING);
    hasBody("{}", PeerQuestion.Comparison.FIRST);
    hasBody("{\"compare\":{},\"outvoted\":[\"b\"]}", new PeerQuestion.Comparison(Optional.of(Map.of()), List.of("b")));
    hasBody("{\"repair\":\"b\",\"incarnation\":\"b#7\"}", new PeerQuestion.RepairOrder("b", "b#7"));
    hasBody("{\"permit\":\"b\",\"address\":\"b:1\",\"needsState\":true,\"running\":false}",
      new PeerQuestion.QuarantineRequest("b", "b:1", true, false));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"ofALaterRelease\":1}", "{\"permit\":\"b\"}", "{\"compare\":1}", "[]", "null", "{"})
  void anyOtherBodyIsAnUnknownQuestion(String body) {
    hasBody(body, new PeerQuestion.Unknown(Buffer.buffer(body)));
  }
}
