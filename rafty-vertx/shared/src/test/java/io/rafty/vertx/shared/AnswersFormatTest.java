package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Golden;
import io.rafty.vertx.shared.internal.format.Capacity;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.ClaimId;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.state.Contention;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The first format of queries of shared data and of answers, which snapshots contain in their sessions. */
class AnswersFormatTest {

  private static final Buffer VALUE = Buffer.buffer("value");

  private static void assertLaterRefused(Buffer bytes, Executable decode) {
    bytes.setByte(0, (byte) 2);
    String why = assertThrows(IllegalArgumentException.class, decode).getMessage();
    assertTrue(why.contains("is 2, known is 1"), why);
  }

  @Test
  void queriesAndAnswersKeepTheirOriginalFormat() throws IOException {
    List<Query> queries = List.of(new Query.Get("m", "k"), new Query.Size("m"), new Query.Entries("m", "p"),
      new Query.Count("c"), new Query.Holders("n"), new Query.Changes(1, 2, "m", "p"),
      new Query.Token(3, new ClaimId(4, 5, "n"), 6), new Query.Forget(7), new Query.Clock(), new Query.Revision(),
      new Query.Keys("m"));
    try (Golden golden = Golden.open("shared-1.txt")) {
      for (Query query : queries) {
        assertEquals(query, Query.decode(golden.check("query " + query.getClass().getSimpleName(), query.encode())));
      }
      List<Change> changes = Arrays.stream(MapChange.Kind.values())
        .map(kind -> new Change(kind, "m", "k", 8, Optional.of(VALUE))).toList();
      for (SharedReply.Status status : SharedReply.Status.values()) {
        SharedReply reply = SharedReply.of(status, 9);
        assertEquals(reply, SharedReply.decode(golden.check("answer " + status, reply.encode())));
      }
      Contention contention = new Contention("h", 1, 2, 4, 3);
      assertEquals(contention, Contention.decode(golden.check("contention", contention.encode())));
      Command limited = new Command.Limited(new Capacity(1, 2, 3), new Command.Add("c", 4));
      assertEquals(limited, Command.decode(golden.check("command with limits", limited.encode())));
      Command raise = new Command.Raise(5);
      assertEquals(raise, Command.decode(golden.check("command Raise", raise.encode())));
      SharedReply full = new SharedReply(SharedReply.Status.OK, 10, Optional.of(VALUE), changes);
      assertEquals(full, SharedReply.decode(golden.check("answer with value and changes", full.encode())));
    }
  }

  @Test
  void laterFormatsAreRefusedNamingBothVersions() {
    Buffer query = new Query.Clock().encode();
    assertLaterRefused(query, () -> Query.decode(query));
    Buffer reply = SharedReply.of(SharedReply.Status.OK).encode();
    assertLaterRefused(reply, () -> SharedReply.decode(reply));
    Buffer command = new Command.Tick().encode();
    assertLaterRefused(command, () -> Command.decode(command));
  }
}
