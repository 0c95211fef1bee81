package io.rafty.vertx.benchmarks.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Medians, ranges, and how they are written. */
class SpreadTest {

  @Test
  void theMedianOfAnOddNumberIsTheOneInTheMiddle() {
    assertEquals(2, new Spread(List.of(9.0, 1.0, 2.0)).median());
  }

  @Test
  void theMedianOfAnEvenNumberIsBetweenTheTwoInTheMiddle() {
    assertEquals(3, new Spread(List.of(9.0, 1.0, 2.0, 4.0)).median());
  }

  @Test
  void aSingleValueHasNoRange() {
    assertEquals("5.00", new Spread(List.of(5.0)).text());
    assertEquals("5.00 (4.00-6.00)", new Spread(List.of(6.0, 4.0, 5.0)).text());
  }

  @Test
  void numbersHaveThreeSignificantDigits() {
    assertEquals("0.12", Spread.number(0.123));
    assertEquals("12.3", Spread.number(12.34));
    assertEquals("123", Spread.number(123.4));
    assertEquals("1234", Spread.number(1_234));
    assertEquals("12.3 k", Spread.number(12_340));
    assertEquals("1234 k", Spread.number(1_234_000));
  }

  @Test
  void failedAttemptsAreCountedButHaveNoFigure() {
    assertEquals("1 of 1 failed", new Spread(List.of(Double.NaN)).text());
    assertEquals(5, new Spread(List.of(Double.NaN, 5.0)).median());
  }
}
