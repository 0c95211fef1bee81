package io.rafty.vertx.service.internal.state;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.service.internal.json.SerializationSettings;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A call in the wrong phase breaks an invariant, and no later call can hide that. */
class StorePhaseTest {

  record State(List<String> list) {
  }

  private final StateStore store = new StateStore(State.class, new SingleValueView.Type(Void.class, () -> null),
    extension -> new TypeSerializers(new SerializationSettings() { }, extension));

  static Stream<Named<Consumer<StateStore>>> mistakes() {
    return Stream.of(
      Named.of("a handler without a transaction", store -> store.handle(() -> true)),
      Named.of("an abort without a transaction", store -> store.abort(0)),
      Named.of("writes without an entry", store -> store.forWrites(TypeSerializer.Rules.LENIENT)),
      Named.of("an end without a commit", store -> store.endCommit(0)),
      Named.of("two transactions at once", store -> write(store).begin()),
      Named.of("a commit within a transaction", store -> write(store).beginCommit(true)),
      Named.of("a snapshot within a transaction", store -> write(store).beginSnapshot()),
      Named.of("a withdrawal within a transaction", store -> write(store).undoAll()),
      Named.of("hiding within a transaction", store -> write(store).hideAll()),
      Named.of("a transaction that is kept before it is placed", store -> write(store).keep()),
      Named.of("an entry on top of uncommitted writes", store -> {
        keep(store);
        store.beginCommit(true);
      }),
      Named.of("a commit of writes that were undone", store -> {
        StateChange change = keep(store);
        store.undoAll();
        store.commit(change, 0);
      }));
  }

  private static StateStore write(StateStore store) {
    store.begin();
    store.handle(() -> ((State) store.state()).list.add("a"));
    return store;
  }

  private static StateChange keep(StateStore store) {
    StateChange change = write(store).place(0);
    store.keep();
    return change;
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void aMistakeBreaksTheStoreForGood(Consumer<StateStore> mistake) {
    IllegalStateException broken = assertThrows(IllegalStateException.class, () -> mistake.accept(store));
    assertTrue(broken.getMessage().startsWith("broken invariant"), broken::getMessage);
    assertSame(broken, assertThrows(IllegalStateException.class, store::begin));
    assertSame(broken, assertThrows(IllegalStateException.class, store::heapBytes));
  }

  @Test
  void aTransactionCanNeitherBeKeptNorAbortedIfItsHandlerHasCaughtTheFailure() {
    int mark = store.begin();
    IllegalStateException broken = store.handle(() -> assertThrows(IllegalStateException.class, store::undoAll));
    assertSame(broken, assertThrows(IllegalStateException.class, () -> store.place(mark)));
    assertSame(broken, assertThrows(IllegalStateException.class, () -> store.abort(mark)));
  }
}
