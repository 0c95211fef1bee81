package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A new version applies the entries of an old version, whose records differ. It never loses a write. */
class ChangedTypesTest {

  record Run() implements Command<Void> {
  }

  record Plain(List<String> items, List<List<String>> notes) {
  }

  record Copying(List<String> items, List<List<String>> notes) {
    Copying {
      items = List.copyOf(items);
    }
  }

  @Removed("notes")
  record WithoutNotes(List<String> items) {
  }

  @Removed("notes")
  record CopyingWithoutNotes(List<String> items) {
    CopyingWithoutNotes {
      items = List.copyOf(items);
    }
  }

  record A(List<Plain> all) {
  }

  record B(List<Copying> all) {
  }

  record C(List<WithoutNotes> all) {
  }

  record D(List<CopyingWithoutNotes> all) {
  }

  private final List<CommandHandlerOutcome> log = new ArrayList<>();

  private static <S> Replica<S> server(Class<S> state, Consumer<S> handler) {
    return new Replica<>(Service.create("x", state).command(Run.class, (own, run, step) -> {
      handler.accept(own);
      return null;
    }));
  }

  private <S> Replica<S> replayed(Class<S> state, Consumer<S> handler) {
    Replica<S> server = server(state, handler);
    log.forEach(server::apply);
    return server;
  }

  private <S> Replica<S> commit(Class<S> state, Consumer<S> handler) {
    Replica<S> leader = replayed(state, handler);
    log.add(leader.commit(new Run()));
    assertEquals(Optional.empty(), log.get(log.size() - 1).bug());
    return leader;
  }

  private void addPlain() {
    commit(A.class, state -> state.all.add(new Plain(new ArrayList<>(List.of("x")), new ArrayList<>())));
  }

  private void assertStops(Class<?> state) {
    String message = assertThrows(IllegalArgumentException.class, () -> replayed(state, any -> { })).getMessage();
    assertTrue(message.contains("run 'rafty snapshot'"), message);
  }

  @Test
  void writesToARemovedFieldAreSkipped() {
    addPlain();
    commit(A.class, state -> state.all.get(0).notes.add(new ArrayList<>()));
    commit(A.class, state -> state.all.get(0).notes.get(0).add("note"));
    commit(A.class, state -> state.all.get(0).items.add("y"));
    assertEquals(new C(List.of(new WithoutNotes(List.of("x", "y")))), replayed(C.class, any -> { }).state());
  }

  @Test
  void aWriteToAnyOtherDroppedCollectionStopsTheServerUntilThereIsASnapshot() {
    addPlain();
    Buffer snapshot = commit(A.class, state -> state.all.get(0).items.add("y")).snapshot();
    assertStops(B.class);
    assertStops(D.class);
    assertEquals(List.of("x", "y"), server(D.class, any -> { }).restore(snapshot).state().all.get(0).items);
  }

  @Test
  void aMoveOutOfARemovedFieldStopsTheServerUntilThereIsASnapshot() {
    addPlain();
    commit(A.class, state -> state.all.get(0).notes.add(new ArrayList<>(List.of("note"))));
    Buffer snapshot = commit(A.class, state -> state.all.add(new Plain(state.all.get(0).notes.remove(0), List.of())))
      .snapshot();
    assertStops(C.class);
    assertEquals(List.of("note"), server(C.class, any -> { }).restore(snapshot).state().all.get(1).items);
  }

  @Test
  void aConstructorMayStopCopying() {
    Buffer snapshot = commit(B.class, state -> state.all.add(new Copying(List.of("x"), List.of()))).snapshot();
    Replica<A> restored = server(A.class, any -> { }).restore(snapshot);
    Replica<A> leader = commit(A.class, state -> state.all.get(0).items.add("y"));
    restored.apply(log.get(1));
    assertEquals(leader.snapshot(), restored.snapshot());
  }
}
