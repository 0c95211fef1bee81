package io.rafty.vertx.internal.node.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Decision;
import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Reason;
import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Veto;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotPolicyTest {

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    # vetoes                                  | the reasons for which a snapshot begins
    ''                                        | SKIPPED_ENTRY REQUEST ERASURE INTERVAL LOG_SIZE OWN_TURN
    OUTDATED_CODE                             | ''
    DATABASE_AHEAD                            | ''
    STORE_BUSY                                | ''
    STATE_UNUSABLE                            | ''
    SCHEMA_UNCONFIRMED                        | SKIPPED_ENTRY REQUEST
    NO_NEW_ENTRIES                            | SKIPPED_ENTRY REQUEST
    SCHEMA_BLOCKS_ROLLBACK                    | SKIPPED_ENTRY
    SKIP_UNLISTED                             | SKIPPED_ENTRY
    NEWEST_IS_CURRENT                         | SKIPPED_ENTRY
    SCHEMA_UNCONFIRMED SCHEMA_BLOCKS_ROLLBACK | SKIPPED_ENTRY
    SCHEMA_UNCONFIRMED DATABASE_AHEAD         | ''
    """)
  void aReasonMustPassAllVetoes(String vetoes, String passing) {
    assertEquals(parse(Reason.class, passing), Stream.of(Reason.values())
      .filter(reason -> SnapshotPolicy.decide(Set.of(reason), parse(Veto.class, vetoes), true).isPresent())
      .collect(Collectors.toSet()));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    # reasons             | vetoes        | prefers whole | decision      | whole
    LOG_SIZE              | ''            | false         | LOG_SIZE      | false
    LOG_SIZE INTERVAL     | ''            | true          | INTERVAL      | true
    LOG_SIZE REQUEST      | ''            | false         | REQUEST       | true
    SKIPPED_ENTRY         | ''            | false         | SKIPPED_ENTRY | false
    SKIPPED_ENTRY REQUEST | ''            | false         | SKIPPED_ENTRY | true
    SKIPPED_ENTRY REQUEST | SKIP_UNLISTED | true          | SKIPPED_ENTRY | false
    """)
  void aRequestNeedsAWholeSnapshot(String reasons, String vetoes, boolean prefersWhole, Reason reason,
                                   boolean isWhole) {
    assertEquals(Optional.of(new Decision(reason, isWhole)),
      SnapshotPolicy.decide(parse(Reason.class, reasons), parse(Veto.class, vetoes), prefersWhole));
  }

  private static <E extends Enum<E>> Set<E> parse(Class<E> type, String names) {
    return Stream.of(names.split(" ")).filter(name -> !name.isEmpty()).map(name -> Enum.valueOf(type, name))
      .collect(Collectors.toSet());
  }
}
