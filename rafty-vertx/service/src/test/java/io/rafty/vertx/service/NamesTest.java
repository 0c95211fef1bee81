package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRootName;
import io.rafty.vertx.internal.spi.AllFieldsMarker;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.internal.json.InvalidInputException;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.StrictRequestValidator;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Renames, and the annotations of Jackson. */
class NamesTest {

  static final class Old {

    enum Role { BOSS }

    record User(String name, String hash, Role role) {
    }

    record Users(List<User> all) {
    }

    record Add(User user) implements Command<User> {
    }
  }

  enum Role { @StoredAs("BOSS") @JsonProperty("admin") ADMIN }

  interface Secret {

    @JsonIgnore
    String hash();
  }

  record User(@StoredAs("name") @JsonProperty("full_name") @JsonAlias("n") String fullName, String hash, Role role)
    implements Secret {
  }

  record Users(@StoredAs("all") List<User> users) {
  }

  @StoredAs("Add")
  record Register(User user) implements Command<User> {
  }

  record First() implements Query<User> {
  }

  private static final User ANN = new User("ann", "private", Role.ADMIN);

  private final Service<Users, User> created = Service.create("users", Users.class, User.class)
    .command(Register.class, (users, register, step) -> {
      users.users.add(register.user);
      step.emit(register.user);
      return register.user;
    }).query(First.class, (users, first, now) -> users.users.get(0));

  private static Object body(Service<?, ?> service, String user) {
    return Json.decodeInput(service.commandSerializer().of(Register.class),
      Buffer.buffer(("{'user':{" + user + "}}").replace('\'', '"')), 0, TypeSerializer.View.HTTP,
      StrictRequestValidator.ofCommand());
  }

  private static String response(Service<?, User> service) {
    return service.eventOutput().forHttp(service.events().encode(ANN)).toString().replace('"', '\'');
  }

  @Test
  void noAnnotationChangesAStoredByte() {
    Service<Old.Users, Old.User> before = Service.create("users", Old.Users.class, Old.User.class)
      .command(Old.Add.class, (users, add, step) -> {
        users.all.add(add.user);
        step.emit(add.user);
        return add.user;
      });
    Old.Add add = new Old.Add(new Old.User("ann", "private", Old.Role.BOSS));
    Replica<Old.Users> old = new Replica<>(before);
    Replica<Users> renamed = new Replica<>(created);
    CommandHandlerOutcome expected = old.commit(add);
    CommandHandlerOutcome actual = renamed.commit(new Register(ANN));

    assertEquals(before.commands().encode(add), created.commands().encode(new Register(ANN)));
    assertArrayEquals(expected.writes(), actual.writes());
    assertEquals(expected.result(), actual.result());
    assertEquals(old.snapshot(), renamed.snapshot());
  }

  @Test
  void bodiesAndResponsesFollowTheAnnotations() {
    assertEquals("{'full_name':'ann','role':'admin'}", response(created));
    for (String name : List.of("full_name", "n", "name")) {
      assertEquals(new Register(new User("ann", "", Role.ADMIN)),
        body(created, "'" + name + "':'ann','hash':'forged','role':'admin'"));
    }
    Map.of("'role':'admin'", "'/user/full_name' is missing", "'n':'a','name':'b'", "'/user/name' is given twice",
      "'role':'amdin'", "'/user/role' must be one of [admin]",
      "'nmae':1", "'/user/nmae' must be left out: there is no such field").forEach((user, message) ->
        assertEquals(message, assertThrows(InvalidInputException.class, () -> body(created, user)).getMessage()));
  }

  @Test
  void onlyJavaCallersGetAnIgnoredFieldFromAQuery() {
    Replica<Users> replica = new Replica<>(created);
    replica.commit(new Register(ANN));
    Buffer query = created.queries().encode(new First());
    assertFalse(replica.machine.query(query).await().toString().contains("private"));
    assertEquals(ANN,
      created.answerTo(new First()).decode(replica.machine.query(AllFieldsMarker.askingForAllFields(query))
        .await()));
  }

  @JsonRootName("secret")
  record OnClass(String secret) {
  }

  record OnField(@JsonFormat(pattern = "yyyy") Instant at) {
  }

  record OnMethod(int count) {

    @JsonProperty
    int twice() {
      return 2 * count;
    }
  }

  record Clash(String name, @StoredAs("name") String other) {
  }

  @Test
  void anAnnotationWithoutEffectIsRefused() {
    for (Class<?> type : List.of(OnClass.class, OnField.class, OnMethod.class)) {
      String message = assertThrows(IllegalArgumentException.class, () -> Service.create("a", Old.Users.class, type))
        .getMessage();
      assertTrue(message.contains(type.getName()) && message.contains("has no effect in a Service"), message);
    }
    assertThrows(IllegalArgumentException.class, () -> Service.create("a", Old.Users.class, Clash.class));
  }
}
