package io.rafty.vertx.scenario.shared;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SharedValues;
import io.rafty.vertx.sim.Violation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks histories of one variable, some linearizable and some not. */
@Simulated
class SharedValuesTest {

  private final SharedValues values = new SharedValues();

  /** Writes "one" from time 1 to 2, and "two" from 5 to 6. */
  @BeforeEach
  void write() {
    values.writeBegun("k", "one", 1);
    values.writeDone("k", "one", 2);
    values.writeBegun("k", "two", 5);
    values.writeDone("k", "two", 6);
  }

  private void assertViolation(Runnable what) {
    assertEquals("linearizability", assertThrows(Violation.class, what::run).invariant());
  }

  @Test
  void aReadDuringTheSecondWriteMayReturnEitherValue() {
    values.found("k", "two", 5, 6);
    values.found("k", "one", 5, 7);
    assertDoesNotThrow(() -> values.check());
  }

  @Test
  void aReadAfterTheSecondWriteMustNotReturnTheFirstValue() {
    values.found("k", "one", 7, 8);
    assertViolation(values::check);
  }

  @Test
  void aReadMustNotReturnAnOlderValueThanAnEarlierRead() {
    values.writeBegun("k", "three", 9);
    values.found("k", "three", 10, 11);
    values.found("k", "two", 12, 13);
    assertViolation(values::check);
  }

  @Test
  void aValueReadBeforeAndAfterIsThereInBetween() {
    values.found("k", "two", 9, 10);
    values.foundNothing("k", 6, 8);
    assertDoesNotThrow(() -> values.check());
    values.foundNothing("k", 7, 8);
    assertViolation(values::check);
  }

  @Test
  void aValueIsRemovedOnlyOnce() {
    values.foundAndRemoved("k", "two", 7, 9);
    assertViolation(() -> values.foundAndRemoved("k", "two", 8, 10));
  }

  @Test
  void aRemovedValueIsNotReadAgain() {
    values.foundAndRemoved("k", "two", 7, 8);
    assertViolation(() -> values.found("k", "two", 9, 10));
  }

  @Test
  void aValueThatWasNeverWrittenIsNotRead() {
    assertViolation(() -> values.found("k", "three", 7, 8));
    values.writeBegun("k", "three", 7);
    values.writeRejected("k", "three");
    assertViolation(() -> values.found("k", "three", 8, 9));
  }

  @Test
  void aVariableIsEmptyOnlyAfterARemoval() {
    values.foundNothing("k", 7, 8);
    assertViolation(() -> values.checkLasting("k"));
    values.clearBegun("k", 7).accept(9);
    assertDoesNotThrow(() -> values.checkLasting("k"));
  }
}
