package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.shared.LockStatus.Holder;
import io.rafty.vertx.shared.internal.locks.Locks;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests who is reported to hold a lock or a semaphore, and how many requests wait for it. */
class LockStatusTest {

  private static final long PATIENT = 60_000;
  private static final LockStatus FREE = new LockStatus(List.of(), 0);

  private final Solo solo = new Solo();
  private final Locks ann = server("ann");
  private final Locks bob = server("bob");

  private Locks server(String name) {
    SharedDataOptions options = new SharedDataOptions().setHolderName(name);
    return Solo.locks(solo.access(options), options);
  }

  @Test
  void theStatusOfALockFollowsItsQueue() {
    assertEquals(FREE, solo.ended(bob.lockStatus("report")).await());
    FencedLock first = solo.ended(ann.lock("report", PATIENT)).await();
    Future<FencedLock> second = bob.lock("report", PATIENT);
    solo.clock.pass(1);
    assertEquals(new LockStatus(List.of(new Holder("ann", first.token())), 1),
      solo.ended(bob.lockStatus("report")).await());

    first.release();
    FencedLock next = solo.ended(second).await();
    assertEquals(new LockStatus(List.of(new Holder("bob", next.token())), 0),
      solo.ended(ann.lockStatus("report")).await());

    solo.ended(next.unlock());
    assertEquals(FREE, solo.ended(ann.lockStatus("report")).await());
  }

  @Test
  void aSemaphoreListsItsHoldersOldestFirstAndIsNoLock() {
    FencedLock first = solo.ended(bob.semaphore("rates", 2).acquire()).await();
    FencedLock second = solo.ended(ann.semaphore("rates", 2).acquire()).await();
    ann.semaphore("rates", 2).acquire();
    bob.semaphore("rates", 2).acquire();
    solo.clock.pass(1);

    assertEquals(new LockStatus(List.of(new Holder("bob", first.token()), new Holder("ann", second.token())), 2),
      solo.ended(ann.semaphoreStatus("rates")).await());
    assertEquals(FREE, solo.ended(ann.lockStatus("rates")).await());
  }
}
