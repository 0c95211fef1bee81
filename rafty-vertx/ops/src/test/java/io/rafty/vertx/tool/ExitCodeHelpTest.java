package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.tool.internal.terminal.ExitCode;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ExitCodeHelpTest {

  private static final Pattern CODE = Pattern.compile("(?m)^ +(\\d+) ");

  @Test
  void statusRepairAndVerifyListOnlyTheirOwnExitCodes() {
    assertEquals("0 1 2 64 66 69 70 74 77", codes("status"));
    assertEquals("0 3 4 64 66 69 70 74 77", codes("repair"));
    assertEquals("0 1 2 64 66 70 73 74 75", codes("verify"));
  }

  @Test
  void theCommandHelpPrintsTheSameAsTheFlag() {
    assertEquals(Program.run("status", "--help").out(), Program.run("help", "status").ends(ExitCode.OK).out());
  }

  private static String codes(String command) {
    String table = Program.run(command, "--help").out().replaceFirst("(?s).*Exit codes:", "");
    assertFalse(table.contains("status:") || table.contains("verify:"), table);
    return CODE.matcher(table).results().map(found -> found.group(1)).collect(Collectors.joining(" "));
  }
}
