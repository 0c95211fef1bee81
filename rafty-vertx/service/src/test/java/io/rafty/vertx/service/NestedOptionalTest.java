package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.internal.json.InvalidInputException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** {@code Optional<Optional<T>>} means absent, null or a value. */
class NestedOptionalTest {

  record Profile(Cell<String> bio, List<Update> history) {
  }

  record Update(Optional<Optional<String>> bio) implements Command<Update> {
  }

  record Later(Update update) implements Command<Boolean> {
  }

  record Keep(Update update) implements Command<Boolean> {
  }

  record Many(List<Optional<Optional<String>>> bios) implements Command<Void> {
  }

  record Extended(@Since(1) Optional<Optional<String>> title) implements Command<Void> {
  }

  private static final Update ABSENT = new Update(Optional.empty());
  private static final Update CLEAR = new Update(Optional.of(Optional.empty()));
  private static final Update SET = new Update(Optional.of(Optional.of("a")));

  private final Service<Profile, Update> service = Service.create("a", Profile.class, Update.class)
    .command(Update.class, (profile, update, step) -> {
      update.bio.ifPresent(bio -> profile.bio.set(bio.orElse("cleared")));
      return update;
    })
    .command(Later.class, (profile, later, step) -> step.schedule("later", Duration.ZERO, later.update))
    .command(Keep.class, (profile, keep, step) -> profile.history.add(keep.update))
    .command(Many.class, (profile, many, step) -> null)
    .command(Extended.class, (profile, extended, step) -> null);
  private final Replica<Profile> replica = new Replica<>(service);
  private final HttpForm<Update> form = HttpForm.create(Update.class);

  @Test
  void aBodyTellsAbsentFromNull() {
    assertEquals(List.of(ABSENT, CLEAR, SET),
      List.of(form.body("{}"), form.body("{'bio':null}"), form.body("{'bio':'a'}")));
    assertEquals("{'bio':null}", form.response(CLEAR));
  }

  @Test
  void commandsResultsEventsAndTimersKeepTheDifference() {
    for (Update update : List.of(ABSENT, CLEAR, SET)) {
      assertEquals(update, replica.request(update));
      assertEquals(update, service.events().decode(service.events().encode(update)));
    }
    replica.request(new Later(CLEAR));
    Replica<Profile> restored = replica.restored();
    restored.commitTimer();
    assertEquals("cleared", restored.state().bio.get());
  }

  @Test
  void nullFromAnOlderServerOrClientStillMeansAbsent() {
    assertEquals("{'Update':{'bio':null}}", HttpForm.text(service.commands().encode(ABSENT)));
    assertEquals(ABSENT, form.command("{'bio':null}"));
    assertEquals(ABSENT, form.accepted("{'bio':null}"));
    assertEquals("{'Update':{'bio':null,'bio.cleared':null}}", HttpForm.text(service.commands().encode(CLEAR)));
  }

  @Test
  void aFieldThatSomeMembersLackCannotBeCleared() {
    replica.request(new Extended(Optional.empty()));
    assertEquals(Service.UNKNOWN_COMMAND,
      assertThrows(CommandFailedException.class, () -> replica.request(new Extended(CLEAR.bio))).code());
    replica.machine.versionReached(1);
    replica.request(new Extended(CLEAR.bio));
  }

  @Test
  void aCommandFailsWhereOnlyAnElementIsCleared() {
    String message = assertThrows(InvalidInputException.class,
      () -> service.commands().encode(new Many(List.of(CLEAR.bio)))).getMessage();
    assertTrue(message.startsWith("Many.bios contains Optional.of(Optional.empty())"), message);
  }

  @Test
  void aCommandFailsIfTheStateWouldLoseTheDifference() {
    replica.request(new Keep(ABSENT));
    replica.request(new Keep(SET));
    String message = replica.commit(new Keep(CLEAR)).refusal().orElseThrow().getMessage();
    assertTrue(message.contains("Update.bio contains Optional.of(Optional.empty())"), message);
    assertEquals(List.of(ABSENT, SET), replica.restored().state().history);
  }
}
