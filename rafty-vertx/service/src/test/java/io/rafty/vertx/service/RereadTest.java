package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Every value that a command stores is read back before it is logged, and must then equal the handler's value. */
class RereadTest {

  record Escaped(String html) {

    Escaped {
      html = html.replace("&", "&amp;");
    }
  }

  record Stamped(JsonObject body) {

    Stamped {
      body.put("copies", body.getInteger("copies", 0) + 1);
    }
  }

  record Normalized(String name, List<String> tags, Set<String> roles, byte[] picture) {

    Normalized {
      name = name.strip();
      tags = tags.stream().sorted().toList();
      roles = Set.copyOf(roles);
      picture = picture.clone();
    }
  }

  record Quoted(String text) {
  }

  record State(List<Escaped> escaped, Cell<Optional<Stamped>> stamped, List<Normalized> normalized,
               Map<String, Quoted> quoted, Cell<List<String>> songs) {
  }

  sealed interface Event {
  }

  record Hook(JsonObject body, JsonArray rows, Map<String, Integer> ranking, Set<String> phones) implements Event {
  }

  record Posted(Escaped comment) implements Event, Command<Void> {
  }

  record Ranked(SortedSet<StoredKeysTest.Name> names) implements Event {
  }

  private final List<Event> consumed = new ArrayList<>();
  private final ScriptedService<State, Event> service = new ScriptedService<>(Service.create("reread", State.class,
      Event.class, ValueCodec.create(Quoted.class, quoted -> quoted.text.replace("'", "''"), Quoted::new))
    .command(Posted.class, (state, posted, step) -> null)
    .consumer("mail", (event, key) -> Future.succeededFuture(consumed.add(event))));

  @Test
  void aConstructorOrCodecThatChangesItsValueFailsTheCommand() {
    service.assertFails((state, step) -> state.escaped.add(new Escaped("a & b")), "State.escaped", "Escaped.html");
    service.assertFails((state, step) -> state.stamped.set(Optional.of(new Stamped(new JsonObject()))), "Stamped.body");
    service.assertFails((state, step) -> state.quoted.put("a", new Quoted("it's")), "State.quoted", "codec of Quoted");
  }

  record Payload(JsonObject body) {
  }

  record Envelope(Payload payload) {

    Envelope {
      payload.body.put("hops", payload.body.getInteger("hops", 0) + 1);
    }
  }

  record Mailbox(List<Envelope> envelopes) {
  }

  @Test
  void aConstructorThatChangesAValueWithinAnArgumentFailsTheCommand() {
    ScriptedService.of(Mailbox.class).assertFails(
      (state, step) -> state.envelopes.add(new Envelope(new Payload(new JsonObject()))), "Envelope.payload");
  }

  @Test
  void aChangedArgumentIsFoundAfterAnyNumberOfWrites() {
    service.run(state -> state.escaped.addAll(Collections.nCopies(5000, new Escaped("plain"))));
    service.assertFails((state, step) -> state.escaped.add(new Escaped("&")), "Escaped.html");
  }

  @Test
  void aConstructorMayNormalizeAndCopy() {
    service.run(state -> state.normalized.add(new Normalized(" a ", List.of("y", "x"), Set.of("r", "s"), new byte[1])));
    service.assertEverywhere("a[x, y]", state -> state.normalized.get(0).name + state.normalized.get(0).tags);
  }

  @Test
  void anEventOrTimerThatCannotBeReadBackFailsTheCommand() {
    Posted posted = new Posted(new Escaped("&"));
    service.assertFails((state, step) -> step.emit(posted), "the event Posted", "Escaped.html");
    service.assertFails((state, step) -> step.schedule("a", Duration.ZERO, posted), "Posted", "Escaped.html");
    SortedSet<StoredKeysTest.Name> exact = new TreeSet<>(Comparator.comparing(StoredKeysTest.Name::text));
    exact.addAll(List.of(new StoredKeysTest.Name("a"), new StoredKeysTest.Name("A")));
    service.assertFails((state, step) -> step.emit(new Ranked(exact)), "the event Ranked", "'names'");
  }

  @Test
  void aConsumerGetsTheEventAsItWasEmitted() {
    Map<String, Integer> ranking = new LinkedHashMap<>();
    List.of("zebras", "moles", "ants").forEach(name -> ranking.put(name, name.length()));
    Hook hook = new Hook(JsonObject.of("a", 1), JsonArray.of(1, 2), ranking, new HashSet<>(Arrays.asList("5", null)));
    service.run((state, step) -> step.emit(hook));
    Replica.done(service.follower.restored().consume("mail", 1));
    assertEquals(List.of(hook), consumed);
    assertEquals(List.copyOf(ranking.keySet()), List.copyOf(((Hook) consumed.get(0)).ranking.keySet()));
  }

  @Test
  void theCollectionInANewCellCanBeChanged() {
    service.run(state -> state.songs.get().add("a"));
    service.run(state -> state.songs.get().add("b"));
    service.assertEverywhere("[a, b]", State::songs);
  }
}
