package io.rafty.vertx.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.groups.Fact.Kind;
import io.rafty.vertx.log.FolderDisk;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegisterTest {

  private static final Fact HEARD = new Fact(Kind.HEARD, "host2:8080", "b", "digest");
  private static final Fact EXISTS = new Fact(Kind.EXISTS, "orders", "k1");
  private static final Fact DELETED = new Fact(Kind.DELETED, "orders", "k1");

  /** Format 1. Later releases must read it. */
  private static final String STORED = """
    aa45b32e ["exists","orders","k1"]
    b3f5fdef ["heard","host2:8080","b","digest"]
    9bbcb37f ["deleted","orders","k1"]
    """;

  @TempDir
  private Path folder;

  private List<Fact> openAndAppend(Fact... more) throws IOException {
    RegisterFile file = new RegisterFile(FolderDisk.of(folder));
    try {
      List<Fact> found = file.open();
      file.append(List.of(more));
      return found;
    } finally {
      file.close();
    }
  }

  @Test
  void itVouchesOnlyForFreeNamesAndAmongServersWithTheSamePeers() {
    Register register = new Register();
    List.of(HEARD, EXISTS, new Fact(Kind.EXISTS, "orders", "overtaken")).forEach(register::add);
    assertEquals(List.of(new Member("b", "host2:8080/groups/users", MemberRole.VOTER)),
      register.vouchesAmong("users", "digest"));
    assertEquals(List.of(), register.vouchesAmong("users", "other peers"));
    assertEquals(List.of(), register.vouchesAmong("orders", "digest"));

    register.deleting("orders", "k1").forEach(register::add);

    assertEquals(List.of(new Member("b", "host2:8080/groups/orders", MemberRole.VOTER)),
      register.vouchesAmong("orders", "digest"));
    assertTrue(register.isDeleted("orders", "overtaken"));
    assertFalse(register.wasMeant("orders", "overtaken"));
  }

  @Test
  void theFileKeepsItsFormat() throws IOException {
    openAndAppend(EXISTS, HEARD, DELETED);

    assertEquals(STORED, Files.readString(folder.resolve(RegisterFile.NAME)));
    assertEquals(List.of(EXISTS, HEARD, DELETED), openAndAppend());
  }

  @Test
  void afterDamageOrATornWriteNoServerCountsAsHeard() throws IOException {
    Files.writeString(folder.resolve(RegisterFile.NAME), STORED.replaceFirst("k1", "k2"));
    assertEquals(List.of(DELETED), openAndAppend());

    Files.writeString(folder.resolve(RegisterFile.NAME), STORED.substring(0, STORED.length() - 5));
    assertEquals(List.of(EXISTS), openAndAppend(HEARD));
    assertEquals(List.of(EXISTS, HEARD), openAndAppend());
  }

  @Test
  void anotherServerCanNameNoPathAndNoServerAsHeard() {
    String question = "{\"process\":0,\"from\":0,\"order\":[%s]}";

    assertThrows(IllegalArgumentException.class,
      () -> Talk.Question.of(Buffer.buffer(question.formatted("[\"deleted\",\"../journal\",\"k\"]"))));
    assertEquals(List.of(), Talk.Question.of(Buffer.buffer(question.formatted(HEARD.toJson()))).order());
  }
}
