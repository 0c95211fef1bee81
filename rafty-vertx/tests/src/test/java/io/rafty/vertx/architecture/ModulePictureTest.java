package io.rafty.vertx.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.SourceFile;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The picture in architecture.adoc shows the modules, their dependencies and their packages as they are. */
class ModulePictureTest {

  private static final String ROOT_PACKAGE = "(root)";

  private record Module(Set<String> needs, Set<String> api, Set<String> internal) {

    Module() {
      this(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    }
  }

  @Test
  void thePictureShowsEveryModuleAndPackage() throws IOException {
    assertEquals(built(), drawn());
  }

  private static Map<String, Module> drawn() throws IOException {
    String picture = Files.readString(SourceFile.root().resolve("src-docs/architecture.adoc")).split("----")[1];
    Map<String, Module> modules = new TreeMap<>();
    Module module = new Module();
    for (String line : picture.lines().filter(each -> !each.isBlank()).toList()) {
      List<String> words = List.of(line.strip().split(" +"));
      if (!line.startsWith(" ")) {
        module = new Module();
        modules.put(words.getFirst(), module);
        module.needs().addAll(words.stream().dropWhile(word -> !word.equals("needs")).skip(1).toList());
      } else if (words.getFirst().equals("API")) {
        module.api().addAll(words.subList(1, words.size()));
      } else {
        module.internal().add(words.getFirst());
      }
    }
    return modules;
  }

  private static Map<String, Module> built() throws IOException {
    Map<String, Module> modules = new TreeMap<>();
    for (String folder : SourceFile.MODULES) {
      Path root = SourceFile.root().resolve("rafty-vertx").resolve(folder);
      ModuleDescriptor descriptor = descriptor(root);
      Module module = new Module();
      modules.put(artifact(descriptor.name()), module);
      descriptor.requires().stream().filter(other -> other.name().startsWith(Uses.ROOT))
        .filter(other -> !other.modifiers().contains(ModuleDescriptor.Requires.Modifier.STATIC))
        .forEach(other -> module.needs().add(artifact(other.name())));
      descriptor.exports().stream().filter(export -> !export.isQualified())
        .forEach(export -> module.api().add(relative(export.source())));
      packages(root.resolve("src/main/java")).stream().filter(name -> !module.api().contains(name))
        .forEach(name -> module.internal().add(name.replaceFirst("^(internal\\.\\w+|\\w+\\.internal)\\..*", "$1")));
    }
    return modules;
  }

  private static ModuleDescriptor descriptor(Path module) throws IOException {
    try (InputStream file = Files.newInputStream(module.resolve("target/classes/module-info.class"))) {
      return ModuleDescriptor.read(file);
    }
  }

  private static List<String> packages(Path sources) throws IOException {
    try (Stream<Path> files = Files.walk(sources.resolve("io"))) {
      return files.filter(Files::isRegularFile).map(file -> sources.relativize(file.getParent()).toString())
        .map(folder -> relative(folder.replaceAll("[/\\\\]", "."))).toList();
    }
  }

  private static String artifact(String moduleName) {
    return moduleName.substring("io.".length()).replace('.', '-');
  }

  private static String relative(String packageName) {
    return packageName.equals(Uses.ROOT) ? ROOT_PACKAGE : packageName.substring(Uses.ROOT.length() + 1);
  }
}
