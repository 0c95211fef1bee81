package io.rafty.vertx.service.internal.dump;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots that no server of this release writes, and snapshots of extreme sizes. */
class ServiceDumpTest {

  /** A state with the field {@code all}, which is a list of states. */
  private static final String SCHEMA = ",'schema':{'version':0,'state':0,'events':0,'types':["
    + "{'kind':'record','members':[{'name':'all','since':0,'type':1}]},"
    + "{'kind':'List','members':[{'name':'','since':0,'type':0}]}]}";

  private static String head(int format, String schema) {
    return "{'changeHash':0,'format':" + format + ",'lastChange':0,'lastId':0" + schema + "} "
      + (format == 1 ? "" : "9 [0] [0] ") + (format >= 3 ? "{} " : "");
  }

  private static InputStream bytes(String text) {
    return new ByteArrayInputStream(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  private static List<String> dump(String snapshot, String path) throws IOException {
    StringWriter out = new StringWriter();
    ServiceDump.open(bytes(snapshot)).print(StatePath.parse(path), out);
    return out.toString().replace('"', '\'').lines().toList();
  }

  private static DumpException.Kind failure(String snapshot, String path) {
    return assertThrows(DumpException.class, () -> dump(snapshot, path)).kind();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4})
  void withoutASchemaCollectionsAreRaw(int format) throws IOException {
    String snapshot = head(format, "") + "{'a':[1,'k',{'b':[2,7]}],'c':[3]}";
    assertTrue(ServiceDump.open(bytes(snapshot)).isRaw());
    assertEquals(List.of("{'path':'a','value':[1,'k',{'b':[2,7]}]}", "{'path':'c','value':[3]}"), dump(snapshot, ""));
    assertEquals(List.of("{'path':'c','value':[3]}"), dump(snapshot, "c"));
    assertEquals(DumpException.Kind.NOT_FOUND, failure(snapshot, "a/k"));
  }

  @Test
  void theStateOfServiceOfIsPlainJson() throws IOException {
    String snapshot = head(1, "") + "{'a':{'k':{'b':[7]}},'c':[1.10],'d':3}";
    assertFalse(ServiceDump.open(bytes(snapshot)).isRaw());
    assertEquals(List.of("{'path':'a/k','value':{'b':[7]}}", "{'path':'c/0','value':1.10}", "{'path':'d','value':3}"),
      dump(snapshot, ""));
    assertEquals(List.of("{'path':'a/k','value':{'b':[7]}}"), dump(snapshot, "a/k"));
  }

  @Test
  void aRecordKeyOfServiceOfIsFoundAmongTheEntries() throws IOException {
    String snapshot = head(1, "") + "{'m':[{},[{}],3,{'a':{'key':1}},{'key':{'x':2,'y':1},'b':[]},"
      + "{'key':{'x':1,'y':2},'value':{'n':[1]}},{'key':{'x':2,'y':1},'value':{'n':5}}]}";
    assertEquals(List.of("{'path':'m/{\\'x\\':2,\\'y\\':1}','key':{'x':2,'y':1},'value':{'n':5}}"),
      dump(snapshot, "m/{y: 1, x: 2}"));
    assertEquals(List.of("{'path':'m/6/value/n','value':5}"), dump(snapshot, "m/6/value/n"));
    assertEquals(DumpException.Kind.NOT_FOUND, failure(snapshot, "m/{x: 2}"));
  }

  @Test
  void aFieldThatTheSchemaLacksIsRaw() throws IOException {
    assertEquals(List.of("{'path':'all/0','value':{'all':[],'new':[3,'x']}}"),
      dump(head(3, SCHEMA) + "{'all':[1,{'all':[2],'new':[3,'x']}]}", ""));
  }

  @Test
  void aRawCollectionAmongOthersIsReported() throws IOException {
    String snapshot = head(3, SCHEMA) + "{'all':[1,{'all':[2],'new':[3,'x']},{'all':[4],'new':5}]}";
    assertTrue(ServiceDump.open(bytes(snapshot)).print(StatePath.ROOT, Writer.nullWriter()));
    assertFalse(ServiceDump.open(bytes(snapshot)).print(StatePath.parse("all/1"), Writer.nullWriter()));
  }

  @Test
  void otherSnapshotsAreRejected() {
    for (String other : List.of("", "[]", "{'format':1}", "{'a", "\0\1")) {
      assertEquals(DumpException.Kind.NOT_A_SERVICE, failure(other, ""));
    }
    for (String broken : List.of(head(99, "") + "{}", head(3, ""), head(3, SCHEMA) + "{'all':[1,{")) {
      assertEquals(DumpException.Kind.UNREADABLE, failure(broken, ""));
    }
  }

  @Test
  @Tag("full")
  void aStateMayBeNestedToAnyDepth() throws IOException {
    int depth = 100_000;
    assertEquals(List.of("{'path':'all/0','value':" + "{'all':[".repeat(depth) + "]}".repeat(depth) + "}"),
      dump(head(3, SCHEMA) + "{'all':[1," + "{'all':[2,".repeat(depth - 1) + "{'all':[2" + "]}".repeat(depth + 1), ""));
  }

  @Test
  void aLargeRecordIsPrintedWhileItIsRead() throws IOException {
    InputStream snapshot = bytes(head(3, SCHEMA) + "{'all':[1,{'all':[2" + ",{'all':[3]}".repeat(100_000) + "]}]}");
    int size = snapshot.available();
    Writer lagging = new Writer() {
      private long written;

      @Override
      public void write(char[] text, int from, int length) throws IOException {
        written += length;
        assertTrue(size - snapshot.available() < written * 12 / 11 + 50_000, "the dump has read far ahead");
      }

      @Override
      public void flush() {
        assertTrue(written > 1_000_000);
      }

      @Override
      public void close() {
        fail("the output belongs to the caller");
      }
    };
    ServiceDump.open(snapshot).print(StatePath.ROOT, lagging);
  }
}
