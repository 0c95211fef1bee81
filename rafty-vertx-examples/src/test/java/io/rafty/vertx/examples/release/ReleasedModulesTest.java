package io.rafty.vertx.examples.release;

import io.rafty.vertx.examples.NamedModules;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleDescriptor.Requires;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A program's {@code module-info.java} needs no change: the library's modules keep their names, their exports and their
 * transitive dependencies.
 */
class ReleasedModulesTest {

  /** Maven does not put these modules on a program's module path, unless the program asks for them. */
  private static final List<String> OPTIONAL = List.of("info.picocli", "io.rafty.vertx.cluster",
    "io.vertx.codegen.api", "io.vertx.healthcheck", "io.vertx.web.client", "micrometer.core", "org.jspecify");

  private final Listing listing = new Listing();

  @Test
  void everyReleasedModuleOffersWhatItDid() throws IOException {
    NamedModules.ours().forEach(module -> list(module.descriptor()));
    listing.assertKeeps("modules.txt");
  }

  private void list(ModuleDescriptor module) {
    module.exports().stream().filter(export -> !export.isQualified())
      .forEach(export -> listing.add(module.name(), "exports " + export.source()));
    module.provides().forEach(service -> listing.add(module.name(), "provides " + service.service()));
    module.requires().stream().filter(other -> other.modifiers().contains(Requires.Modifier.TRANSITIVE))
      .forEach(other -> listing.add(module.name(), "requires transitive " + other.name()));
    List<String> needed = module.requires().stream()
      .filter(other -> !other.modifiers().contains(Requires.Modifier.STATIC)).map(Requires::name).toList();
    OPTIONAL.stream().filter(other -> !needed.contains(other) && !other.equals(module.name()))
      .forEach(other -> listing.add(module.name(), "starts without " + other));
  }
}
