package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.internal.spi.IncompatibleCodeException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests keys and elements that compare as equal although they are not equal. */
class StoredKeysTest {

  record Name(String text) implements Comparable<Name> {

    @Override
    public int compareTo(Name other) {
      return text.compareToIgnoreCase(other.text);
    }

    @Override
    public String toString() {
      return text;
    }
  }

  record Files(NavigableMap<Name, List<String>> sorted, Map<Name, Integer> plain, Set<Name> names,
               Map<BigDecimal, Integer> prices, Map<String, Set<Name>> nested, Map<String, Map<Name, Integer>> maps) {
  }

  record Send(Set<Name> names, Map<Name, Integer> sizes) implements Command<Void> {
  }

  private static final Name LOWER = new Name("readme");
  private static final Name UPPER = new Name("README");

  private final ScriptedService<Files, Void> files = ScriptedService.of(Files.class);

  @Test
  void aReplacedKeyIsStored() {
    files.run(state -> {
      state.sorted.put(LOWER, new ArrayList<>(List.of("a")));
      state.names.add(LOWER);
      state.prices.put(new BigDecimal("1.0"), 1);
    });
    files.run(state -> {
      state.sorted.put(UPPER, state.sorted.remove(LOWER));
      state.names.remove(LOWER);
      state.names.add(UPPER);
      state.prices.put(new BigDecimal("1.00"), state.prices.remove(new BigDecimal("1.0")));
    });
    files.run(state -> state.sorted.get(LOWER).add("b"));
    files.assertEverywhere("[{README=[a, b]}, [README], {1.00=1}]",
      state -> List.of(state.sorted, state.names, state.prices));
  }

  @Test
  void aPutKeepsTheFirstKeyAsInATreeMap() {
    files.run(state -> {
      state.sorted.put(LOWER, List.of("a"));
      state.sorted.put(UPPER, List.of("b"));
    });
    files.assertEverywhere("{readme=[b]}", Files::sorted);
    files.run(state -> state.sorted.put(UPPER, List.of("c")));
    files.assertEverywhere("{readme=[c]}", Files::sorted);
  }

  @Test
  void aCollectionThatWouldLoseAnElementFailsTheCommand() {
    files.assertFails((state, step) -> state.nested.put("a", new HashSet<>(List.of(LOWER, UPPER))), "Files.nested",
      "compareTo");
    files.assertFails((state, step) -> state.maps.put("a", Map.of(LOWER, 1, UPPER, 2)), "Files.maps", "compareTo");
  }

  record Documents(List<Map<Name, JsonObject>> bodies, List<Set<Attachment>> attachments) {
  }

  record Attachment(Name name, byte[] content) implements Comparable<Attachment> {

    @Override
    public int compareTo(Attachment other) {
      return name.compareTo(other.name);
    }
  }

  @Test
  void anImmutableCollectionThatWouldLoseACopiedElementFailsTheCommand() {
    ScriptedService<Documents, Void> documents = ScriptedService.of(Documents.class);
    documents.assertFails((state, step) -> state.bodies.add(Map.of(LOWER, new JsonObject(), UPPER, new JsonObject())),
      "Documents.bodies", "compareTo");
    documents.assertFails((state, step) -> state.attachments.add(Set.of(new Attachment(LOWER, new byte[1]),
      new Attachment(UPPER, new byte[2]))), "Documents.attachments", "compareTo");
  }

  record Links(Map<URI, Integer> visits) {
  }

  @Test
  void aUriIsStoredAsItWasSpelled() {
    ScriptedService<Links, Void> links = ScriptedService.of(Links.class);
    URI lower = URI.create("http://example.org/");
    links.run(state -> state.visits.put(URI.create("http://EXAMPLE.org/"), 1));
    links.run(state -> state.visits.put(lower, state.visits.remove(lower)));
    links.assertEverywhere("{http://example.org/=1}", Links::visits);
  }

  @Test
  void anEntryOfAnEarlierReleaseStillMergesItsElements() {
    files.run(state -> state.nested.put("a", Set.of()));
    byte[] entry = "[[\"put\",6,\"b\",[0,{\"text\":\"a\"},{\"text\":\"A\"}]]]".getBytes(StandardCharsets.UTF_8);
    files.follower.machine.applyWrites(0, entry, false);
    assertEquals("[a]", files.read(files.follower, state -> state.nested.get("b")));
    assertThrows(IncompatibleCodeException.class, () -> files.leader.machine.applyWrites(0, entry, true));
  }

  @Test
  void aWriteThatTiesFailsUnlessTheFieldIsDeclaredAsSorted() {
    files.run(state -> {
      state.sorted.put(LOWER, List.of());
      state.plain.put(LOWER, 1);
      state.names.add(LOWER);
    });
    files.run(state -> {
      state.sorted.put(UPPER, List.of());
      state.plain.put(new Name("readme"), 2);
      state.names.add(new Name("readme"));
    });
    assertTies("Files.plain", state -> state.plain.put(UPPER, 3));
    assertTies("Files.plain", state -> state.plain.merge(UPPER, 1, Integer::sum));
    assertTies("Files.plain", state -> state.plain.putIfAbsent(UPPER, 1));
    assertTies("Files.plain", state -> state.plain.remove(UPPER));
    assertTies("Files.names", state -> state.names.add(UPPER));
    assertTies("Files.plain", state -> state.plain.computeIfAbsent(UPPER, key -> 1));
    assertTies("Files.plain", state -> state.plain.keySet().remove(UPPER));
    files.assertEverywhere("[{readme=2}, [readme]]", state -> List.of(state.plain, state.names));
  }

  @Test
  void aTieThatWritesNothingDoesNotFail() {
    files.run(state -> state.names.add(LOWER));
    files.run(state -> assertTrue(state.names.contains(UPPER)));
    files.assertFails((state, step) -> {
      if (!state.names.add(UPPER)) {
        throw new CommandFailedException("the name is taken");
      }
    }, "the name is taken");
    files.run(state -> state.names.removeIf(name -> name.compareTo(UPPER) == 0));
    files.assertEverywhere("[]", Files::names);
  }

  record Part(byte[] hash, JsonObject labels, Set<String> tags, Optional<BigDecimal> price) {
  }

  record Parts(Map<Part, Integer> counts, Set<byte[]> hashes, Set<JsonObject> filters) {
  }

  @Test
  void aKeyThatIsBuiltAgainDoesNotTie() {
    ScriptedService<Parts, Void> parts = ScriptedService.of(Parts.class);
    for (JsonObject labels : List.of(JsonObject.of("a", 1, "b", 2), JsonObject.of("b", 2L, "a", 1L))) {
      parts.run(state -> {
        state.counts.merge(new Part(new byte[] {1}, labels, new HashSet<>(List.of("z", "a", "Q")),
          Optional.of(BigDecimal.TEN)), 1, Integer::sum);
        state.hashes.add(new byte[] {1});
        state.filters.add(labels);
      });
    }
    parts.assertEverywhere("[[2], 1, 1]",
      state -> List.of(List.copyOf(state.counts.values()), state.hashes.size(), state.filters.size()));
  }

  private void assertTies(String field, Consumer<Files> handler) {
    files.assertFails((state, step) -> handler.accept(state), field, "compareTo returns 0");
  }

  @Test
  void aRequestThatWouldLoseAnElementIsRejected() {
    Service<Files, Void> service = Service.create("files", Files.class)
      .command(Send.class, (state, send, step) -> null);
    for (Send send : List.of(new Send(Set.of(LOWER, UPPER), Map.of()),
      new Send(Set.of(), Map.of(LOWER, 1, UPPER, 2)))) {
      String message = assertThrows(IllegalArgumentException.class, () -> service.commands().encode(send)).getMessage();
      assertTrue(message.contains("compareTo"), message);
    }
    Codec<?> leader = new Replica<>(service).machine.commandCodec().orElseThrow();
    String body = "{'Send':{'names':[{'text':'a'},{'text':'#'}],'sizes':[]}}".replace('\'', '"');
    leader.command(Buffer.buffer(body.replace('#', 'a')));
    CommandFailedException refusal =
      assertThrows(CommandFailedException.class, () -> leader.command(Buffer.buffer(body.replace('#', 'A'))));
    assertEquals(400, refusal.status());
    assertTrue(refusal.getMessage().contains("'/Send/names'"), refusal.getMessage());
  }
}
