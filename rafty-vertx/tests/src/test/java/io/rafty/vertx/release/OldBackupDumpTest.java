package io.rafty.vertx.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.tool.Program;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code rafty dump} reads the backups of a release that has stored no schema. */
class OldBackupDumpTest {

  @TempDir
  private Path folder;

  private Program dump(String name, String path) {
    Fixtures.unpack("4a9f3a35", name + "-backup", folder);
    return Program.run("dump", "--backup", folder.resolve(name + ".backup"), path).ends(ExitCode.OK);
  }

  @Test
  void theCollectionsOfServiceCreateAreRaw() {
    Program dump = dump("transactions", "loans");
    assertEquals("{\"path\":\"loans\",\"value\":[6,1,\"first\",3,\"first\"]}\n", dump.out());
    assertTrue(dump.err().contains("has no schema"), dump::err);
  }

  @Test
  void theStateOfServiceOfNeedsNoSchema() {
    Program dump = dump("service", "books/first/cover");
    assertEquals("{\"path\":\"books/first/cover\",\"value\":\"NONE\"}\n", dump.out());
    assertEquals("", dump.err());
  }
}
