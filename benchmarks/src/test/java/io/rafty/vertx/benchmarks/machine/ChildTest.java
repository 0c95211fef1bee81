package io.rafty.vertx.benchmarks.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildTest {

  @Test
  void aChildProcessWritesToTheFolderThatWasChosenForItsParent(@TempDir Path folder) throws Exception {
    List<String> used = new CopyOnWriteArrayList<>();
    try (Child parent = Child.start(Parent.class, List.of("-Drafty.benchmarks.folder=" + folder), List.of(),
      result -> used.add(result.getString("folder")))) {
      assertTrue(parent.ended(Integer.MAX_VALUE));
    }
    assertEquals(List.of(folder.toString()), used);
  }

  static final class Parent {

    public static void main(String[] args) {
      Child.run(() -> {
        try (Child child = Child.start(FolderReporter.class, List.of(), List.of(), Child::say)) {
          assertTrue(child.ended(Integer.MAX_VALUE));
        }
      });
    }
  }

  static final class FolderReporter {

    public static void main(String[] args) {
      Child.run(() -> {
        try (Scratch scratch = Scratch.create()) {
          Child.say(JsonObject.of("folder", scratch.path().getParent().toString()));
        }
      });
    }
  }
}
