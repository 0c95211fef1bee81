package io.rafty.vertx.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.internal.storage.FolderTypoDetector;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Input with the quirks of editors, Windows and environment files is either read as intended, or rejected. */
class WrittenInputTest {

  private static final String OPTIONS = "{\n  \"dataFolder\": \"données\" // a comment\n}\n";
  private static final String BODY = "{\"to\":\"2\",\"force\":false}";
  private static final char BYTE_ORDER_MARK = 0xfeff;

  @TempDir
  private Path place;

  private static String refusal(byte[] content) {
    String message = assertThrows(IllegalArgumentException.class, () -> WrittenJson.ofFile("a.json", content))
      .getMessage();
    assertTrue(message.startsWith("file 'a.json' "), message);
    return message;
  }

  @Test
  void aByteOrderMarkAndTheLineEndsOfWindowsChangeNothing() {
    assertEquals(new JsonObject().put("dataFolder", "données"),
      WrittenJson.ofFile("a.json", (BYTE_ORDER_MARK + OPTIONS.replace("\n", "\r\n")).getBytes(UTF_8)));
  }

  @Test
  void aFileLosesOnlyItsByteOrderMark() {
    String text = "\n  a: données \r\n\tb\n";
    assertEquals(text, WrittenText.ofFile("a.yaml", (BYTE_ORDER_MARK + text).getBytes(UTF_8)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE"})
  void aFileInAnotherCharsetIsRefused(Charset charset) {
    assertEquals("file 'a.json' is not in UTF-8: save it as UTF-8", refusal(OPTIONS.getBytes(charset)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void aFileInAnotherCharsetIsRefusedEvenIfItIsValidUtf8(Charset charset) {
    assertEquals("file 'peers' has the control character NUL: save it as UTF-8 text",
      assertThrows(IllegalArgumentException.class, () -> WrittenText.ofFile("peers", "a:1\r\n".getBytes(charset)))
        .getMessage());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    {"security": {}, "security": {}} | line 1: Duplicate field 'security'
    {"a": {"b": 1, "b": 2}}          | Duplicate field 'b'
    {"port": 1,}                     | has a mistake in line 1
    {"port": 1}, "host": "h"}        | line 1
    {"port": 1} {"port": 2}          | after its object has ended
    {"a": {"timeout": 5.000}}        | 5.000 in line 1
    {"a": [1, {                      | has a mistake in line 1
    []                               | is not a JSON object
    ' '                              | is empty
    """)
  void aMistakeInJsonIsNamed(String text, String cause) {
    String message = refusal(text.getBytes(UTF_8));
    assertTrue(message.contains(cause), message);
  }

  @Test
  void aMemberWithAllItsFieldsIsReadAsAServerToAdd() {
    Member member = new Member("b", "b:1", MemberRole.LEARNER, 2, 3, 4, "west", true);
    assertEquals(MembershipChange.NONE.adding("b", "b:1"),
      MembershipChange.fromBuffer(JsonObject.of("add", JsonArray.of(member.toJson())).toBuffer()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"reason", "ts", "top", "forceful", "_comment"})
  void aFieldThatIsNoMisspellingIsLeftOutOfABody(String name) {
    assertEquals(JsonObject.of("to", "2"), WrittenJson.ofBody(JsonObject.of("to", "2", name, 1).toBuffer(), BODY));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'remove':['c'],'added':[]}", "{'remove':['c'],'adding':[]}", "{'add':[],'removals':['c']}",
    "{'add':[],'remove_ids':['c']}", "{'remove':['c'],'dryRun':true}", "{'remove':['c'],'dry-run':'All'}"})
  void aFieldThatShouldHaveChangedTheRequestIsRefused(String body) {
    String message = assertThrows(IllegalArgumentException.class,
      () -> MembershipChange.fromBuffer(Buffer.buffer(body.replace('\'', '"')))).getMessage();
    assertTrue(message.contains("unknown field"), message);
  }

  @Test
  void anEmptyKnownFieldDoesNotExcuseAnUnknownOne() {
    assertThrows(IllegalArgumentException.class,
      () -> WrittenJson.ofBody(JsonObject.of("to", "", "id", "2").toBuffer(), BODY));
  }

  @ParameterizedTest
  @CsvSource({"to, TO, to", "to, FORCE, force", "to, Forse, force", "to, froce, force", "to, --force, force",
    "force, too, to", "force, forced, force"})
  void aMisspeltFieldIsRefusedBesideAKnownOne(String known, String written, String meant) {
    JsonObject body = JsonObject.of(known, new JsonObject(BODY).getValue(known), written, 1);
    String message = assertThrows(IllegalArgumentException.class, () -> WrittenJson.ofBody(body.toBuffer(), BODY))
      .getMessage();
    assertTrue(message.endsWith("unknown field '" + written + "': did you mean '" + meant + "'?"), message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"data ", "data\r", " data/a", "data\t/a", "$HOME/a", "a/${ID}", "%APPDATA%",
    "${STATE:-/var/lib}/a", "$HOME-data", "data # the volume", "rafty-$STAGE", "node$N", "a-%ID%", "data #prod"})
  void aFolderWithAMistakeInItsNameIsNotCreatedButOneThatExistsIsUsed(String name) throws IOException {
    Path folder = place.resolve(name);
    String message = assertThrows(LogUnavailableException.class, FolderDisk.of(folder)::lock).getMessage();
    assertTrue(message.contains("dataFolder") && !message.contains("\r"), message);
    assertFalse(Files.exists(folder));
    Files.createDirectories(folder);
    Disk disk = FolderDisk.of(folder.resolve("snapshots"));
    disk.lock();
    disk.close();
  }

  @Test
  void onlyAShellKnowsTheTildeAndQuotes() {
    for (String name : List.of("~/rafty", "\"data\"", "'data'")) {
      assertTrue(FolderTypoDetector.likelyMistake("--data", Path.of(name)).orElseThrow()
        .contains("only a shell"), name);
    }
    for (String name : List.of("my data/a~1", "Shop$Orders", "Shop$1", "disk #2", "share$")) {
      assertEquals(Optional.empty(), FolderTypoDetector.likelyMistake("--data", place.resolve(name)), name);
    }
  }

  @Test
  void anArgumentThatTheLocaleHasGarbledIsRefusedWithoutBeingShown() {
    String message = assertThrows(IllegalArgumentException.class,
      () -> WrittenText.checkArguments(List.of("put", "secret" + (char) 0xfffd))).getMessage();
    assertTrue(message.startsWith("argument 2 ") && message.contains("LC_ALL") && !message.contains("secret"), message);
  }
}
