package io.rafty.vertx.service;

import static io.rafty.vertx.service.HiddenValuesTest.assertNames;
import static io.rafty.vertx.service.HiddenValuesTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.HttpForm.State;
import jakarta.validation.Constraint;
import jakarta.validation.Valid;
import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Pattern;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Checks that a request's class declares either run in a validator, or are an error. */
class SkippedChecksTest {

  @Constraint(validatedBy = {})
  @Retention(RetentionPolicy.RUNTIME)
  @interface Plausible {
  }

  record Guest(@Pattern(regexp = "a") @Pattern(regexp = "b") String name, @Plausible int age) {
  }

  @Plausible
  record Book(@Min(1) @Max(30) int nights, List<@NotBlank String> wishes, @Valid List<Guest> guests)
    implements Command<Void> {

    @AssertTrue
    public boolean isShort() {
      return nights < 7;
    }
  }

  record Search(@Min(1) int page) implements Query<Guest> {
  }

  static final class Bean implements Command<Void> {
    public String open = "";
    private int nights;
    private boolean admin;
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    private boolean cured;
    @JsonProperty
    private boolean allowed;

    public void setNights(int nights) {
      this.nights = nights;
    }
  }

  record Add(String text) implements Command<Void> {
  }

  record AddLater(String text) implements Command<Void> {
  }

  record Count(int atLeast) implements Query<Integer> {
  }

  static final class Unwelcome extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private static <C extends Command<Void>> Service<State, Void> with(Class<C> command) {
    return Service.create("a", State.class).command(command, (state, any, step) -> null);
  }

  @Test
  void eachPlaceWithConstraintsIsNamedOnce() {
    assertNames(refusal(with(Book.class)::newMachine), "@Max and @Min on " + Book.class.getName() + ".nights",
      "Book.wishes", "@Pattern on " + Guest.class.getName() + ".name", "Guest.age", "Book.isShort()",
      "@Plausible on " + Book.class.getName() + ". ");
  }

  @Test
  void aQueryIsNamedButNotItsAnswer() {
    assertNames(refusal(Service.create("a", State.class).query(Search.class, (state, search, now) -> null)::newMachine),
      "Search.page");
  }

  @Test
  void skippedAndMissingSettersAreNamed() {
    assertNames(refusal(with(Bean.class)::newMachine), "Bean.nights without calling its setter",
      "Bean.admin, which is not public");
  }

  record Email(String address) {
    @JsonCreator
    static Email parse(String text) {
      return new Email(text.strip());
    }
  }

  enum Size {
    SMALL;

    @JsonCreator
    static Size parse(String text) {
      return SMALL;
    }
  }

  record Order(Optional<Email> email, Map<Size, Integer> pieces) implements Command<Void> {
  }

  record Reorder(@JsonIgnore Optional<Order> earlier) implements Command<Order> {
  }

  @Test
  void aCreatorIsNamedOnlyIfABodyWouldBypassIt() {
    assertNames(refusal(with(Order.class)::newMachine), "@JsonCreator of " + Email.class.getName(),
      "@JsonCreator of " + Size.class.getName());
    Service.create("a", State.class).command(Reorder.class, (state, reorder, step) -> null).newMachine();
  }

  record Audit(@JsonProperty(access = JsonProperty.Access.READ_ONLY) UUID id, Instant since) {
  }

  record Stamp(@JsonIgnore Instant at, @JsonIgnore Optional<Instant> cured, @JsonIgnore long count,
               @JsonIgnoreProperties("since") Audit audit) implements Command<Void> {
  }

  @Test
  void aFieldThatNoBodyCanFillIsNamed() {
    assertNames(with(Stamp.class).warnings(), "Stamp.at", "Audit.id", "Audit.since");
    assertNames(with(Stamp.class).suppressValidationWarnings().warnings());
  }

  @Test
  void aValidatorCuresOnlyConstraints() {
    with(Book.class).validator(request -> { }).newMachine();
    assertNames(refusal(with(Bean.class).validator(request -> { })::newMachine), "Bean.nights", "Bean.admin");
  }

  record Pay(@Min(1) int amount) implements Command<Void> {
    Pay(@Min(1) @Max(100) int amount) {
      this.amount = amount;
    }
  }

  @Test
  void aConstraintOnTheFieldDoesNotExcuseAnotherOnItsParameter() {
    assertNames(refusal(with(Pay.class).validator(request -> { })::newMachine),
      "enforce @Max on " + Pay.class.getName() + ".amount");
  }

  static final class Rename implements Command<Void> {
    @JsonProperty("name")
    private String text = "";

    public void setName(String name) {
      text = name.strip();
    }
  }

  @Test
  void aSetterMayHaveTheJsonNameOfItsField() {
    assertNames(refusal(with(Rename.class)::newMachine), "Rename.text without calling its setter");
  }

  @Test
  void aControllerCanBeDeclaredBeforeOrAfterACommandIsAdded() {
    with(Book.class).suppressValidationWarnings().command(Bean.class, (state, bean, step) -> null).newMachine();
  }

  private final List<Object> checked = new ArrayList<>();
  private final Replica<State> replica = new Replica<>(Service.create("a", State.class)
    .validator(checked::add)
    .command(Add.class, (state, add, step) -> {
      state.all().add(add.text);
      return null;
    })
    .command(AddLater.class, (state, later, step) -> {
      step.schedule("later", Duration.ofSeconds(1), new Add(later.text));
      return null;
    })
    .query(Count.class, (state, count, now) -> state.all().size())
    .validator(request -> {
      if (request.equals(new Add("")) || request.equals(new Count(-1))) {
        throw new CommandFailedException(400, "INVALID", "is invalid");
      } else if (request.equals(new Add("spam"))) {
        throw new Unwelcome();
      } else if (request.equals(new Add("bug"))) {
        throw new IllegalStateException("a bug");
      }
    })
    .rejectOn(Unwelcome.class, spam -> new CommandFailedException(403, "SPAM", "is spam")));

  @Test
  void aValidatorRejectsCommandsAndQueriesLikeAHandler() {
    replica.request(new Add("a"));

    assertEquals(400, assertThrows(CommandFailedException.class, () -> replica.request(new Add(""))).status());
    assertEquals(403, assertThrows(CommandFailedException.class, () -> replica.request(new Add("spam"))).status());
    assertEquals(400, assertThrows(CommandFailedException.class, () -> replica.read(new Count(-1))).status());
    assertTrue(replica.commit(new Add("bug")).bug().isPresent());
    assertEquals(List.of("a"), replica.state().all());
    assertEquals(List.of(new Add("a"), new Add(""), new Add("spam"), new Count(-1), new Add("bug")), checked);
  }

  @Test
  void aTimerIsNotValidated() {
    replica.request(new AddLater(""));
    replica.pass(1000);
    replica.commitTimer();

    assertEquals(List.of(""), replica.state().all());
  }
}
