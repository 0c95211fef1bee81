package io.rafty.vertx.examples.release;

import io.rafty.vertx.examples.NamedModules;
import io.rafty.vertx.log.LogConformance;
import io.rafty.vertx.log.SnapshotStoreConformance;
import io.rafty.vertx.peer.PeerConformance;
import java.io.IOException;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The types, methods and constants that the user docs of a release name still exist, even if no program uses them.
 * Docs and API are matched by name when a release is recorded. Constructors and type arguments are not listed.
 */
@Tag("full")
class ReleasedNamesTest {

  private static final String LIBRARY = "io.rafty.vertx.";

  private final Listing existing = new Listing();
  private final Listing documented = new Listing();
  private final Set<String> words = new HashSet<>();

  @Test
  void everyNameInTheDocsOfAReleaseExists() throws IOException, ClassNotFoundException {
    List<Class<?>> types = exportedTypes();
    if (Listing.recordedRelease().isPresent()) {
      words.addAll(UserDocs.words());
      words.addAll(namesOfResults(types));
    }
    types.forEach(this::list);
    documented.record("names.txt");
    existing.assertKeeps("names.txt");
  }

  /** The docs can show a call such as {@code node.state().leaderId()} without naming the type in the middle. */
  private List<String> namesOfResults(List<Class<?>> types) {
    return types.stream().filter(this::isShown).flatMap(type -> Stream.of(type.getMethods())).filter(this::isShown)
      .flatMap(method -> Stream.of(method.getGenericReturnType().getTypeName().split("\\W+")))
      .filter(word -> word.matches("[A-Z].+")).toList();
  }

  private void list(Class<?> type) {
    add(type, type, "type", true);
    for (Field field : type.getFields()) {
      add(type, field, field.getName() + " " + field.getType().getSimpleName(), words.contains(field.getName()));
    }
    Stream.concat(Stream.of(type.getMethods()),
        Stream.of(type.getDeclaredMethods()).filter(method -> Modifier.isProtected(method.getModifiers())))
      .filter(method -> !method.isSynthetic() && method.getDeclaringClass().getName().startsWith(LIBRARY))
      .forEach(method -> add(type, method, signature(method), isShown(method)));
  }

  /** The fact includes a deprecation, because that makes a program fail to compile if its warnings are errors. */
  private void add(Class<?> type, AnnotatedElement element, String fact, boolean shown) {
    boolean deprecated = type.isAnnotationPresent(Deprecated.class) || element.isAnnotationPresent(Deprecated.class);
    String subject = (deprecated ? "@Deprecated " : "") + type.getCanonicalName().substring(LIBRARY.length());
    existing.add(subject, fact);
    if (shown && isShown(type)) {
      documented.add(subject, fact);
    }
  }

  private static String signature(Method method) {
    return Stream.of(method.getParameterTypes()).map(Class::getSimpleName)
      .collect(Collectors.joining(", ", method.getName() + "(", ") ")) + method.getReturnType().getSimpleName()
      + (Modifier.isStatic(method.getModifiers()) ? " static" : "");
  }

  private boolean isShown(Class<?> type) {
    return words.containsAll(List.of(type.getName().substring(type.getPackageName().length() + 1).split("\\$")));
  }

  /** The name of an option shows its accessors. An overload that takes a type that the docs never name is left out. */
  private boolean isShown(Method method) {
    String property = method.getName().replaceFirst("^(get|set|is)(?=[A-Z])", "");
    return (words.contains(method.getName())
      || words.contains(property.substring(0, 1).toLowerCase(Locale.ROOT) + property.substring(1)))
      && Stream.of(method.getParameterTypes()).allMatch(type -> !type.getName().startsWith(LIBRARY) || isShown(type)
      || type.isAnnotationPresent(FunctionalInterface.class));
  }

  private static List<Class<?>> exportedTypes() throws IOException, ClassNotFoundException {
    List<Class<?>> types = new ArrayList<>(
      List.of(LogConformance.class, PeerConformance.class, SnapshotStoreConformance.class));
    for (ModuleReference module : NamedModules.ours()) {
      List<String> packages = ReleasedModulesTest.exportsOf(module.descriptor()).toList();
      try (ModuleReader reader = module.open()) {
        for (String file : reader.list().filter(name -> name.matches(".*/[\\w$]+\\.class")).toList()) {
          String name = file.replace(".class", "").replace('/', '.');
          if (packages.contains(name.substring(0, name.lastIndexOf('.')))) {
            types.add(Class.forName(name, false, ReleasedNamesTest.class.getClassLoader()));
          }
        }
      }
    }
    return types.stream().filter(ReleasedNamesTest::isPublic).toList();
  }

  private static boolean isPublic(Class<?> type) {
    return Modifier.isPublic(type.getModifiers())
      && (type.getEnclosingClass() == null || isPublic(type.getEnclosingClass()));
  }
}
