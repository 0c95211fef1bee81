package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.rafty.vertx.service.json.MaskDetector;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A value that its class hides, but that a response would reveal, causes a warning. */
class HiddenValuesTest {

  private static final String CARD = "4111222233334444";

  static final class Account {
    public String city = "";
    private String name = "";
    private String hash = "";
    private String pin = "";
    @JsonProperty
    private String nickname = "";
    @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
    private String password = "";

    public String getName() {
      return name;
    }

    String getPin() {
      return pin;
    }
  }

  record Page(List<Optional<Account>> accounts, Optional<Page> next) {
  }

  record Concealed(@JsonIgnore Optional<Account> ignored, @JsonIgnoreProperties({"hash", "pin"}) Account reduced) {
  }

  record Import(Account account) implements Command<Void> {
  }

  record Show() implements Query<Page> {
  }

  record Open() implements Command<Account> {
  }

  private static Service<HttpForm.State, Void> plain() {
    return Service.create("a", HttpForm.State.class).suppressValidationWarnings();
  }

  /** Asserts that there is exactly one warning for each of these fields. */
  static void assertNames(List<String> warnings, String... fields) {
    assertEquals(fields.length, warnings.size(), warnings::toString);
    for (String field : fields) {
      assertTrue(warnings.stream().anyMatch(warning -> warning.contains(field)), field + " in " + warnings);
    }
  }

  @Test
  void aFieldWithoutAPublicAccessorIsNamedOnceInResultsAnswersAndEvents() {
    Service<?, ?> both = plain().command(Open.class, (state, open, step) -> null)
      .query(Show.class, (state, show, now) -> null);

    for (Service<?, ?> service : List.of(both, plain().command(Open.class, (state, open, step) -> null),
      plain().query(Show.class, (state, show, now) -> null), HttpForm.create(Page.class).service())) {
      assertNames(service.warnings(), "Account.hash", "Account.pin");
    }
    assertTrue(both.warnings().get(0).contains("@JsonProperty(access = WRITE_ONLY)"));
  }

  @Test
  void theResponseKeepsTheField() {
    assertTrue(HttpForm.create(Account.class).response(new Account()).contains("'hash':''"));
  }

  @Test
  void aFieldThatCannotReachAResponseIsNotNamed() {
    assertNames(HttpForm.create(Concealed.class).service().warnings());
    assertNames(plain().command(Import.class, (state, command, step) -> null).warnings());
  }

  record Masked(String card) {
    @Override
    public String card() {
      return "****" + card.substring(card.length() - 4);
    }
  }

  record Cured(@JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String card) {
    @Override
    public String card() {
      return "****";
    }
  }

  record Payments(List<Masked> all) {
  }

  record Withheld(String asNull, String refused, List<String> filtered, Optional<String> emptied, long number) {
    @Override
    public String asNull() {
      return null;
    }

    @Override
    public String refused() {
      throw new UnsupportedOperationException(refused);
    }

    @Override
    public List<String> filtered() {
      return filtered.stream().map(each -> "*").toList();
    }

    @Override
    public Optional<String> emptied() {
      return Optional.empty();
    }

    public String getNumber() {
      return "*";
    }
  }

  record Copies(byte[] bytes, List<byte[]> files, Deque<String> queue, Set<String> tags, JsonObject json,
                Map<String, byte[]> byName, String note, UUID id, int count, Optional<String> paid, String blank) {
    @Override
    public byte[] bytes() {
      return bytes.clone();
    }

    @Override
    public List<byte[]> files() {
      return files.stream().map(byte[]::clone).toList();
    }

    @Override
    public Deque<String> queue() {
      return new ArrayDeque<>(queue);
    }

    public Collection<String> getQueue() {
      return Collections.unmodifiableCollection(queue);
    }

    public Stream<String> getTags() {
      return tags.stream().sorted(Collections.reverseOrder());
    }

    public Iterable<byte[]> getFiles() {
      return files::iterator;
    }

    @Override
    public JsonObject json() {
      return json.copy();
    }

    @Override
    public Map<String, byte[]> byName() {
      return Map.of("a", byName.get("a").clone());
    }

    public Optional<String> getNote() {
      return Optional.of(note);
    }

    public String getId() {
      return id.toString();
    }

    public long getCount() {
      return count;
    }

    public boolean isPaid() {
      return paid.isPresent();
    }

    public String getPaid() {
      return paid.orElseThrow();
    }

    @Override
    public String blank() {
      return blank.isEmpty() ? "none" : blank;
    }
  }

  private static <T> List<String> inspect(HttpForm<T> form, T response) {
    return form.service().eventOutput().masks().inspect(form.service().events().encode(response));
  }

  @Test
  void aMaskIsNamedOnceAndWithoutItsValue() {
    HttpForm<Payments> form = HttpForm.create(Payments.class);
    Payments payments = new Payments(List.of(new Masked(CARD), new Masked(CARD)));

    List<String> warnings = inspect(form, payments);

    assertNames(warnings, "Masked.card");
    assertFalse(warnings.get(0).contains("4444"));
    assertNames(inspect(form, payments));
    assertTrue(form.response(payments).contains(CARD));
  }

  @Test
  void everyWayToWithholdAValueIsAMask() {
    List<String> warnings =
      inspect(HttpForm.create(Withheld.class), new Withheld(CARD, CARD, List.of(CARD), Optional.of(CARD), 4444));

    assertNames(warnings, "Withheld.asNull", "Withheld.refused", "Withheld.filtered", "Withheld.emptied",
      "Withheld.number");
    assertFalse(warnings.toString().contains("4444"));
  }

  @Test
  void neitherACopyNorAHiddenFieldIsAMask() {
    byte[] bytes = {1};
    assertNames(inspect(HttpForm.create(Copies.class), new Copies(bytes, List.of(bytes),
      new ArrayDeque<>(List.of("b", "a")), Set.of("a", "b"), JsonObject.of("a", 1), Map.of("a", bytes), "note",
      new UUID(1, 2), 3, Optional.of("today"), "")));
    assertNames(inspect(HttpForm.create(Cured.class), new Cured(CARD)));
  }

  @Test
  void aMaskIsFoundAtTheStartOfALargeResponse() {
    assertNames(inspect(HttpForm.create(Payments.class), new Payments(Collections.nCopies(10_000, new Masked(CARD)))),
      "Masked.card");
  }

  record Report(Optional<Masked> payment, String text) {
  }

  @Test
  void theSearchWaitsForAValueUntilItHasReadEnoughBytes() {
    int limit = MaskDetector.MAX_TOTAL_BYTES / MaskDetector.MAX_BYTES;
    for (int without : List.of(limit - 1, limit)) {
      HttpForm<Report> form = HttpForm.create(Report.class);
      for (int i = 0; i < without; i++) {
        inspect(form, new Report(Optional.empty(), "a".repeat(2 * MaskDetector.MAX_BYTES)));
      }
      assertEquals(limit - without, inspect(form, new Report(Optional.of(new Masked(CARD)), "")).size());
    }
  }

  static final class Price {
  }

  record Offer(Masked payment, Price price) {
  }

  record Lazy(List<String> cards) {
    public Stream<String> getCards() {
      return cards.stream().map(card -> {
        throw new AssertionError(card);
      });
    }
  }

  @Test
  void anErrorInACodecOrAnAccessorDoesNotFailTheResponse() {
    ValueCodec writeOnly = ValueCodec.create(Price.class, price -> "1", text -> {
      throw new AssertionError("not implemented");
    });
    HttpForm<Offer> form =
      new HttpForm<>(Offer.class, Service.create("a", HttpForm.State.class, Offer.class, writeOnly));

    assertNames(inspect(form, new Offer(new Masked(CARD), new Price())), "Masked.card");
    assertNames(inspect(HttpForm.create(Lazy.class), new Lazy(List.of(CARD))), "Lazy.cards");
  }

  sealed interface Means {
  }

  interface MasksItsNumber {
    default String getNumber() {
      return "****";
    }
  }

  record Card(String number) implements Means, MasksItsNumber {
  }

  record Box<T>(T value) {
  }

  record Wallet(Map<String, List<Optional<Means>>> means, Map<Masked, Box<Cell<Lazy>>> byCard) {
  }

  @Test
  void aMaskIsFoundAtAnyDepthAndInAnInheritedAccessor() {
    assertNames(inspect(HttpForm.create(Wallet.class), new Wallet(Map.of("a", List.of(Optional.of(new Card(CARD)))),
      Map.of(new Masked(CARD), new Box<>(Cell.of(new Lazy(List.of(CARD))))))), "Card.number", "Masked.card",
      "Lazy.cards");
  }

  record Counted(String text) {
    static final List<String> CALLS = new ArrayList<>();

    @Override
    public String text() {
      CALLS.add(text);
      return text;
    }
  }

  @Test
  void onlyTheFirstValuesAreCompared() {
    HttpForm<Counted> form = HttpForm.create(Counted.class);
    for (int i = 0; i < 2 * MaskDetector.MAX_VALUES; i++) {
      inspect(form, new Counted("a"));
    }
    assertEquals(MaskDetector.MAX_VALUES, Counted.CALLS.size());
  }
}
