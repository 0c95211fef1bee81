package io.rafty.vertx.examples;

import java.io.File;
import java.lang.module.FindException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The jars and folders on the class path of the tests that have a module descriptor. */
public final class NamedModules {

  static final List<ModuleReference> ALL = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
    .flatMap(NamedModules::explicitModule).toList();

  private NamedModules() {
  }

  /** The modules of the library. */
  public static List<ModuleReference> ours() {
    return ALL.stream().filter(module -> module.descriptor().name().startsWith("io.rafty")).toList();
  }

  static Path place(ModuleReference module) {
    return Path.of(module.location().orElseThrow());
  }

  /**
   * Returns the module of a class path entry if it has a descriptor. The finder throws for some jars without a
   * descriptor, because they cannot even be automatic modules.
   */
  private static Stream<ModuleReference> explicitModule(String entry) {
    try {
      return ModuleFinder.of(Path.of(entry)).findAll().stream().filter(module -> !module.descriptor().isAutomatic());
    } catch (FindException noModule) {
      return Stream.empty();
    }
  }
}
