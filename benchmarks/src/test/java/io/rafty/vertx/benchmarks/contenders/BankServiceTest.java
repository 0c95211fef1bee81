package io.rafty.vertx.benchmarks.contenders;

import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

/** Tests the check of the accounts' total that follows the transfers. */
class BankServiceTest {

  @Test
  void oneCentMoreOrLessFailsTheRun() {
    long total = BankService.ACCOUNTS * BankService.OPENING_CENTS;
    BankService.checkTotal(BankService.SUBJECT, total);
    assertThrows(IllegalStateException.class, () -> BankService.checkTotal(BankService.SUBJECT, total - 1));
    assertThrows(IllegalStateException.class, () -> BankService.checkTotal(BankService.SUBJECT, total + 1));
  }
}
