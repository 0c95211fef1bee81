package io.rafty.vertx.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static io.rafty.vertx.architecture.Uses.names;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.cycle_detection.CycleDetector;
import com.tngtech.archunit.library.cycle_detection.Edge;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Forbids dependency cycles between packages. ArchUnit's slices are not used, because they can exempt only a whole
 * class, and not just its method {@code create}.
 */
final class Circles extends ArchCondition<JavaClass> {

  /**
   * The API packages, whose signatures refer to each other. For example, RaftNode takes a Log, whose HardState
   * has a Configuration.
   */
  private static final Predicate<String> API = names(".* .spi.* .message.*");

  /**
   * Each of these packages counts as one package together with its internals, because a type of the API cannot move
   * there. {@link Layers} checks the order within them.
   */
  private static final Map<String, Predicate<String>> FAMILIES = Map.of(Uses.ROOT, API,
    "http", names(".http.* .internal.transport.."),
    "log", names(".log.* .internal.storage.* .internal.storage.(segments|snapshots|journal|verify).*"),
    "shared", names(".shared.."), "tool", names(".tool.."));

  /**
   * The dependencies that compatibility makes unavoidable: a documented class cannot leave its package.
   */
  private static final List<Forced> FORCED = List.of(
    // These classes assemble a server from parts that use the options and types of the root package
    new Forced(".(RaftVerticle|RaftGroups)", ".(log|http|input).* .internal.(node|storage|transport|server|groups).."),
    // This class also assembles such parts, and the ServiceLoader calls its constructor
    new Forced(".cluster.RaftClusterManager", ".cluster.internal.."),
    // This record of the API must copy its List<LogEntry>, unless that list is an EncodedEntryList
    new Forced(".message.AppendEntries", ".internal.storage.entries.EncodedEntryList"));

  private final Map<List<String>, String> uses = new HashMap<>();

  private Circles() {
    super("be in no circle");
  }

  static ArchRule rule() {
    return classes().should(new Circles()).as("packages form no circle, other than through a static create");
  }

  @Override
  public void init(Collection<JavaClass> all) {
    uses.clear();
  }

  @Override
  public void check(JavaClass user, ConditionEvents events) {
    Uses.hidden(user).forEach(used -> add(user, used, "Class <" + user.getName() + "> names <" + used + ">"));
    user.getDirectDependenciesFromSelf().stream().filter(use -> !isInCreate(use))
      .forEach(use -> add(user, use.getTargetClass().getBaseComponentType().getName(), use.getDescription()));
  }

  private static boolean isInCreate(Dependency use) {
    return use.convertTo(JavaAccess.class).stream().anyMatch(access -> access.getOrigin().getName().equals("create")
      && access.getOrigin().getModifiers().contains(JavaModifier.STATIC));
  }

  private void add(JavaClass user, String used, String where) {
    if (used.startsWith(Uses.ROOT) && !packageOf(user.getName()).equals(packageOf(used))
      && FORCED.stream().noneMatch(forced -> forced.user().test(user.getName()) && forced.used().test(used))) {
      uses.put(List.of(packageOf(user.getName()), packageOf(used)), where);
    }
  }

  private static String packageOf(String name) {
    return FAMILIES.keySet().stream().filter(family -> FAMILIES.get(family).test(name)).findFirst()
      .orElse(name.substring(0, name.lastIndexOf('.')));
  }

  @Override
  public void finish(ConditionEvents events) {
    CycleDetector.detectCycles(new TreeSet<>(uses.keySet().stream().flatMap(List::stream).toList()),
        uses.keySet().stream().map(use -> Edge.create(use.get(0), use.get(1))).toList())
      .forEach(circle -> events.add(SimpleConditionEvent.violated(circle, circle.getEdges().stream()
        .map(edge -> uses.get(List.of(edge.getOrigin(), edge.getTarget())))
        .collect(Collectors.joining("\n  ", "A circle:\n  ", "")))));
  }

  private record Forced(Predicate<String> user, Predicate<String> used) {

    Forced(String user, String used) {
      this(names(user), names(used));
    }
  }
}
