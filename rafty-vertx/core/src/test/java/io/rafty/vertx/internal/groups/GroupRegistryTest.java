package io.rafty.vertx.internal.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.groups.GroupRegistryEntry.Kind;
import io.rafty.vertx.log.FolderDisk;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupRegistryTest {

  private static final GroupRegistryEntry HEARD = new GroupRegistryEntry(Kind.HEARD, "host2:8080", "b", "digest");
  private static final GroupRegistryEntry EXISTS = new GroupRegistryEntry(Kind.EXISTS, "orders", "k1");
  private static final GroupRegistryEntry DELETED = new GroupRegistryEntry(Kind.DELETED, "orders", "k1");

  /** A registry file in format 1, which later releases must be able to read. */
  private static final String STORED = """
    aa45b32e ["exists","orders","k1"]
    b3f5fdef ["heard","host2:8080","b","digest"]
    9bbcb37f ["deleted","orders","k1"]
    """;

  @TempDir
  private Path folder;

  private List<GroupRegistryEntry> openAndAppend(GroupRegistryEntry... more) throws IOException {
    RegistryFile file = new RegistryFile(FolderDisk.of(folder));
    try {
      List<GroupRegistryEntry> found = file.open();
      file.append(List.of(more));
      return found;
    } finally {
      file.close();
    }
  }

  @Test
  void theRegistryVouchesOnlyForFreeNamesAndAmongServersWithTheSamePeers() {
    GroupRegistry registry = new GroupRegistry();
    List.of(HEARD, EXISTS, new GroupRegistryEntry(Kind.EXISTS, "orders", "overtaken")).forEach(registry::add);
    assertEquals(List.of(new Member("b", "host2:8080/groups/users", MemberRole.VOTER)),
      registry.vouchesAmong("users", "digest"));
    assertEquals(List.of(), registry.vouchesAmong("users", "other peers"));
    assertEquals(List.of(), registry.vouchesAmong("orders", "digest"));

    registry.deleting("orders", "k1").forEach(registry::add);

    assertEquals(List.of(new Member("b", "host2:8080/groups/orders", MemberRole.VOTER)),
      registry.vouchesAmong("orders", "digest"));
    assertTrue(registry.isDeleted("orders", "overtaken"));
    assertFalse(registry.wasMeant("orders", "overtaken"));
  }

  @Test
  void theFileKeepsItsFormat() throws IOException {
    openAndAppend(EXISTS, HEARD, DELETED);

    assertEquals(STORED, Files.readString(folder.resolve(RegistryFile.NAME)));
    assertEquals(List.of(EXISTS, HEARD, DELETED), openAndAppend());
  }

  @Test
  void afterDamageOrATornWriteNoServerCountsAsHeard() throws IOException {
    Files.writeString(folder.resolve(RegistryFile.NAME), STORED.replaceFirst("k1", "k2"));
    assertEquals(List.of(DELETED), openAndAppend());

    Files.writeString(folder.resolve(RegistryFile.NAME), STORED.substring(0, STORED.length() - 5));
    assertEquals(List.of(EXISTS), openAndAppend(HEARD));
    assertEquals(List.of(EXISTS, HEARD), openAndAppend());
  }

  @Test
  void anotherServerCanNameNoPathAndNoServerAsHeard() {
    String question = "{\"process\":0,\"from\":0,\"order\":[%s]}";

    assertThrows(IllegalArgumentException.class,
      () -> RegistryMessages.Request.of(Buffer.buffer(question.formatted("[\"deleted\",\"../journal\",\"k\"]"))));
    assertEquals(List.of(), RegistryMessages.Request.of(Buffer.buffer(question.formatted(HEARD.toJson()))).order());
  }
}
