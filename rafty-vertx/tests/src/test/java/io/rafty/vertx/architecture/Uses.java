package io.rafty.vertx.architecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Predicates and conditions with which the architecture rules say which classes may use which. */
final class Uses {

  static final String ROOT = "io.rafty.vertx";

  /** Matches class names in a class file, except those that the compiler adds for lambdas and records. */
  private static final Pattern NAME_IN_FILE = Pattern.compile(
    "(?!java/lang/(invoke|runtime)/)(javax?|io|org|com|net|jdk|sun|picocli)/([a-z]\\w*/)*[A-Z][\\w$]*");

  private Uses() {
  }

  /**
   * Matches the names of classes and of their nested classes. Spaces separate the patterns. A pattern that begins with
   * a dot is relative to {@link #ROOT}. {@code ..} matches any number of packages, and {@code *} matches any part of a
   * name.
   */
  static Predicate<String> names(String patterns) {
    return Pattern.compile(Stream.of(patterns.split(" "))
      .map(pattern -> (pattern.startsWith(".") ? ROOT : "") + pattern + (pattern.endsWith("..") ? "*" : ""))
      .map(pattern -> pattern.replace("*", "\\w*").replace("$", "\\$").replace(".", "\\.")
        .replace("\\.\\.", "\\.(\\w+\\.)*"))
      .collect(Collectors.joining("|", "(", ")(\\$.*)?"))).asMatchPredicate();
  }

  static DescribedPredicate<JavaClass> named(String patterns) {
    Predicate<String> names = names(patterns);
    return DescribedPredicate.describe(patterns, type -> names.test(type.getName()));
  }

  /** Matches the full name of a field or method, such as {@code java.util.Random.<init>(long)}. */
  static DescribedPredicate<JavaAccess<?>> member(String regex) {
    Predicate<String> names = Pattern.compile(regex).asMatchPredicate();
    return DescribedPredicate.describe(regex, access -> names.test(access.getTarget().getFullName()));
  }

  /**
   * The condition that a class uses a class that matches the patterns. It is meant for {@code noClasses().should(...)}.
   */
  static ArchCondition<JavaClass> use(String patterns) {
    Predicate<String> names = names(patterns);
    return use(patterns, (user, used) -> names.test(used));
  }

  static ArchCondition<JavaClass> use(String what, BiPredicate<JavaClass, String> matches) {
    return new ArchCondition<>("use " + what) {
      @Override
      public void check(JavaClass user, ConditionEvents events) {
        of(user).forEach((used, where) -> {
          if (matches.test(user, used)) {
            events.add(SimpleConditionEvent.satisfied(user, where));
          }
        });
      }
    };
  }

  /** Maps the name of each class that {@code user} uses to a description of that use. */
  private static Map<String, String> of(JavaClass user) {
    Map<String, String> used = new TreeMap<>();
    hidden(user).forEach(name -> used.put(name, "Class <" + user.getName() + "> names <" + name + ">"));
    user.getDirectDependenciesFromSelf().stream().filter(each -> !each.getTargetClass().getBaseComponentType()
      .isPrimitive()).forEach(each -> used.put(each.getTargetClass().getBaseComponentType().getName(),
      each.getDescription()));
    return used;
  }

  /**
   * Returns the classes that the class file names, but that ArchUnit misses. ArchUnit does not see constants, casts and
   * local variables.
   */
  static Set<String> hidden(JavaClass user) {
    Set<String> seen = user.getDirectDependenciesFromSelf().stream().map(each -> each.getTargetClass().getName())
      .collect(Collectors.toSet());
    try (InputStream file = user.getSource().orElseThrow().getUri().toURL().openStream()) {
      return NAME_IN_FILE.matcher(new String(file.readAllBytes(), StandardCharsets.ISO_8859_1)).results()
        .map(found -> found.group().replace('/', '.')).filter(name -> !seen.contains(name))
        .collect(Collectors.toSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
