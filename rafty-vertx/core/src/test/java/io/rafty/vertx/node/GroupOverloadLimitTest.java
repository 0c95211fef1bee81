package io.rafty.vertx.node;

import static io.rafty.vertx.node.GroupOverloadLimit.MAX_BYTES_OF_OTHERS;
import static io.rafty.vertx.node.GroupOverloadLimit.MIN_REQUESTS;
import static io.rafty.vertx.node.GroupOverloadLimit.MIN_REQUESTS_AT_INBOX;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class GroupOverloadLimitTest {

  private static final long HEAP = 1L << 30;
  private static final long TIMEOUT_MILLIS = 5000;

  private final PassingTime time = new PassingTime();
  private final SharedGroupHeapBudgets server = new SharedGroupHeapBudgets();
  private final SharedGroupHeapBudgets.Parts otherGroup = server.join(HEAP);
  private final SharedGroupHeapBudgets.Parts ownGroup = server.join(HEAP);
  private final GroupOverloadLimit limit = new GroupOverloadLimit(ownGroup, time::now, TIMEOUT_MILLIS);

  @Test
  void aLongWaitInTheInboxLimitsOnlyNewRequests() {
    otherGroup.requests().add(0, MAX_BYTES_OF_OTHERS + 1);
    limit.recordInboxWait(500);
    assertFalse(limit.rejectsAtInbox(MIN_REQUESTS_AT_INBOX));
    limit.recordInboxWait(501);
    assertTrue(limit.rejectsAtInbox(MIN_REQUESTS_AT_INBOX));
    assertFalse(limit.rejectsOpen(MIN_REQUESTS));
  }

  @Test
  void theInboxDoesNotCountAgainstARequestThatHasLeftIt() {
    otherGroup.inbox().add(0, MAX_BYTES_OF_OTHERS + 1);
    limit.recordOverload();
    assertTrue(limit.rejectsAtInbox(MIN_REQUESTS_AT_INBOX));
    assertFalse(limit.rejectsOpen(MIN_REQUESTS));
  }

  @Test
  void otherGroupsCannotStarveAnOverloadedGroup() {
    otherGroup.requests().add(0, 10 * MAX_BYTES_OF_OTHERS);
    limit.recordOverload();
    assertFalse(limit.rejectsAtInbox(MIN_REQUESTS_AT_INBOX - 1));
    assertFalse(limit.rejectsOpen(MIN_REQUESTS - 1));
    assertTrue(limit.rejectsOpen(MIN_REQUESTS));
  }

  @Test
  void rejectionsDoNotExtendTheLimit() {
    otherGroup.requests().add(0, MAX_BYTES_OF_OTHERS + 1);
    limit.recordOverload();
    time.pass(TIMEOUT_MILLIS - 1);
    assertTrue(limit.rejectsOpen(MIN_REQUESTS));
    assertTrue(limit.rejectsAtInbox(MIN_REQUESTS_AT_INBOX));
    time.pass(1);
    assertFalse(limit.rejectsAtInbox(MIN_REQUESTS_AT_INBOX));
    assertFalse(limit.rejectsOpen(MIN_REQUESTS));
  }

  @Test
  void theOnlyBusyGroupOfAServerIsNotLimited() {
    ownGroup.inbox().add(0, 10 * MAX_BYTES_OF_OTHERS);
    ownGroup.requests().add(0, 10 * MAX_BYTES_OF_OTHERS);
    otherGroup.requests().add(0, MAX_BYTES_OF_OTHERS);
    limit.recordOverload();
    assertFalse(limit.rejectsAtInbox(Integer.MAX_VALUE));
    assertFalse(limit.rejectsOpen(Integer.MAX_VALUE));
  }

  @Test
  void aNodeWithoutGroupsIsNeverLimited() {
    GroupOverloadLimit alone = new GroupOverloadLimit(SharedGroupHeapBudgets.Parts.ALONE, time::now, TIMEOUT_MILLIS);
    alone.recordOverload();
    assertFalse(alone.rejectsAtInbox(Integer.MAX_VALUE));
    assertFalse(alone.rejectsOpen(Integer.MAX_VALUE));
  }
}
