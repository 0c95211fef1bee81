package io.rafty.vertx.examples.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.examples.NamedModules;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleDescriptor.Requires;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A program's {@code module-info.java} needs no change: the library's modules keep their names, their exports and their
 * transitive dependencies.
 */
class ReleasedModulesTest {

  /** Maven does not put these modules on a program's module path, unless the program asks for them. */
  private static final List<String> OPTIONAL = List.of("info.picocli", "io.rafty.vertx.cluster",
    "io.vertx.codegen.api", "io.vertx.healthcheck", "io.vertx.web.client", "micrometer.core", "org.jspecify");

  /** The packages that the user docs show. Every other package is internal. */
  private static final List<String> API = Stream.of("", ".client", ".cluster", ".health", ".http", ".input", ".kv",
    ".log", ".message", ".metrics", ".page", ".service", ".shared", ".spi", ".status", ".testkit", ".tool")
    .map("io.rafty.vertx"::concat).toList();

  private final Listing listing = new Listing();

  @Test
  void everyReleasedModuleOffersWhatItDid() throws IOException {
    NamedModules.ours().forEach(module -> list(module.descriptor()));
    listing.assertKeeps("modules.txt");
  }

  @Test
  void theModulesExportOnlyThePackagesOfTheApi() {
    assertEquals(API, NamedModules.ours().stream().flatMap(module -> exportsOf(module.descriptor())).sorted().toList(),
      "Export an internal package only to the modules that need it, and add a package for users to the list API");
  }

  /** Returns the packages that the module exports to every other module. */
  static Stream<String> exportsOf(ModuleDescriptor module) {
    return module.exports().stream().filter(export -> !export.isQualified()).map(ModuleDescriptor.Exports::source);
  }

  /** A program that requires a module also reads the modules of the library that this module passes on. */
  private void listReadable(String required, ModuleDescriptor module) {
    exportsOf(module).forEach(name -> listing.add(required, "exports " + name));
    List<String> passedOn = module.requires().stream()
      .filter(other -> other.modifiers().contains(Requires.Modifier.TRANSITIVE)).map(Requires::name).toList();
    passedOn.forEach(other -> listing.add(required, "requires transitive " + other));
    NamedModules.ours().stream().filter(other -> passedOn.contains(other.descriptor().name()))
      .forEach(other -> listReadable(required, other.descriptor()));
  }

  private void list(ModuleDescriptor module) {
    listReadable(module.name(), module);
    module.provides().forEach(service -> listing.add(module.name(), "provides " + service.service()));
    List<String> needed = module.requires().stream()
      .filter(other -> !other.modifiers().contains(Requires.Modifier.STATIC)).map(Requires::name).toList();
    OPTIONAL.stream().filter(other -> !needed.contains(other) && !other.equals(module.name()))
      .forEach(other -> listing.add(module.name(), "starts without " + other));
  }
}
