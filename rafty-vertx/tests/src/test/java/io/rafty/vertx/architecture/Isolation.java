package io.rafty.vertx.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
import static com.tngtech.archunit.lang.conditions.ArchConditions.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.lang.ArchRule;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A leader keeps its uncommitted writes in the state of its service. These rules keep readers from seeing those writes.
 */
final class Isolation {

  private static final String SERVICE = Uses.ROOT + ".service.";
  private static final String UNCOMMITTED = SERVICE + "UncommittedState";
  private static final String STORE = SERVICE + "internal.state.StateStore";
  private static final String WITHDRAWAL = "committedState";
  private static final String HIDING = "stateForQuery";
  /** The methods that only observe a service. Consumers, the change feed, the status and alarms call them. */
  private static final Set<String> OBSERVERS = Set.of("consume", "consumed", "clusterOfEvent", "backgroundWork",
    "changesAfter", "heapBytes", "releaseDeleted", "timerStatus", "findUnreadable", "schemaStatus", "nextAlarm",
    "earliestTimer", "maintainIndexes");

  private Isolation() {
  }

  static Stream<ArchRule> rules() {
    return Stream.of(
      methods().that(call(STORE, "undoAll"))
        .should().haveFullName(UNCOMMITTED + "." + WITHDRAWAL + "()").as("one method withdraws those writes"),
      methods().that(call(STORE, "hideAll"))
        .should().haveFullName(UNCOMMITTED + "." + HIDING + "()").as("one method hides those writes"),
      methods().that(call(UNCOMMITTED, HIDING))
        .should().haveNameMatching("query|answer|state").as("only queries use a state with hidden writes"),
      methods().that().haveRawReturnType(STORE).and().areDeclaredInClassesThat().haveNameMatching(
          SERVICE + "(UncommittedState|LeaderCommandExecutor|TransactionAdmission|\\w+StateMachine)")
        .should().haveNameMatching(WITHDRAWAL + "|" + HIDING).as("only those methods return the state"),
      fields().that().haveRawType(STORE).and().areDeclaredInClassesThat().resideInAPackage(Uses.ROOT + ".service")
        .should().bePrivate().andShould().beDeclaredInClassesThat().haveNameMatching(
          SERVICE + "(UncommittedState|LeaderCommandExecutor|TransactionAdmission|StateMigrationRunner.*"
            + "|MigrationCursor|BackfillChecks)")
        .as("besides those methods, only the transactions hold the state, and not queries, snapshots or digests"),
      methods().that(describe("observe a service", (JavaMethod method) -> OBSERVERS.contains(method.getName())
          && method.getOwner().getName().endsWith("ServiceStateMachine")))
        .should(not(be(describe("withdrawing", (JavaMethod method) -> withdraws(method, new HashSet<>())))))
        .as("consumers, the change feed, the status and alarms do not withdraw uncommitted writes"));
  }

  private static DescribedPredicate<JavaMethod> call(String owner, String name) {
    return describe("call " + name, method -> method.getMethodCallsFromSelf().stream()
      .anyMatch(call -> call.getTargetOwner().getName().equals(owner) && call.getName().equals(name)));
  }

  private static boolean withdraws(JavaCodeUnit method, Set<JavaCodeUnit> visited) {
    // the base class reaches the state through these two abstract methods
    return Set.of(WITHDRAWAL, HIDING, "checksumOfState").contains(method.getName())
      || (method.getName().equals("state") && method.getOwner().getName().endsWith("ServiceStateMachine"))
      || (visited.add(method) && Stream.concat(method.getCallsFromSelf().stream(),
          method.getCodeUnitReferencesFromSelf().stream())
        .flatMap(call -> call.getTarget().resolveMember().stream())
        .filter(target -> target.getOwner().getName().startsWith(SERVICE))
        .anyMatch(target -> withdraws(target, visited)));
  }
}
