package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A response shows a stored field only as its class does. */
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

  /** Asserts that there is exactly one message for each of these fields. */
  static void assertNames(List<String> messages, String... fields) {
    assertEquals(fields.length, messages.size(), messages::toString);
    for (String field : fields) {
      assertTrue(messages.stream().anyMatch(message -> message.contains(field)), field + " in " + messages);
    }
  }

  /** Returns the lines of the message with which a definition is rejected. */
  static List<String> refusal(Executable definition) {
    return assertThrows(IllegalArgumentException.class, definition).getMessage().lines()
      .filter(line -> !line.startsWith("If a controller")).toList();
  }

  @SuppressWarnings("unchecked") // the form is for the class of the value
  private static <T> String response(T value) {
    return HttpForm.create((Class<T>) value.getClass()).response(value);
  }

  @Test
  void aFieldWithoutAPublicWayOutIsStoredButNotShown() {
    Page page = new Page(List.of(Optional.of(new Account())), Optional.empty());

    assertEquals("{'accounts':[{'city':'','name':'','nickname':''}],'next':null}", response(page));
    assertEquals("{'city':'','hash':'','name':'','nickname':'','password':'','pin':''}",
      HttpForm.create(Account.class).stored(new Account()));
  }

  record Masked(String card) {
    @Override
    public String card() {
      return "****" + card.substring(card.length() - 4);
    }
  }

  record Withheld(String asNull, List<String> filtered, Optional<String> emptied, long number) {
    @Override
    public String asNull() {
      return null;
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

  @Test
  void everyWayToWithholdAValueWorks() {
    assertEquals("{'asNull':null,'filtered':['*'],'emptied':null,'number':'*'}",
      response(new Withheld(CARD, List.of(CARD), Optional.of(CARD), 4444)));
  }

  @Test
  void anAccessorMayReturnACopyOrAnotherType() {
    byte[] bytes = {1};
    assertEquals("{'bytes':'AQ==','files':['AQ=='],'queue':['b','a'],'tags':['b','a'],'json':{'a':1},"
      + "'byName':{'a':'AQ=='},'note':'note','id':'00000000-0000-0001-0000-000000000002','count':3,'paid':'today',"
      + "'blank':'none'}", response(new Copies(bytes, List.of(bytes), new ArrayDeque<>(List.of("b", "a")),
        Set.of("a", "b"), JsonObject.of("a", 1), Map.of("a", bytes), "note", new UUID(1, 2), 3, Optional.of("today"),
        "")));
  }

  record Summary(@Since(7) long count, Masked payment) {
  }

  record Summarized(List<Masked> payments) {
    public Summary getPayments() {
      return new Summary(payments.size(), payments.get(0));
    }
  }

  @Test
  void theTypeOfAnAccessorHidesItsValuesTooAndRaisesNoVersion() {
    assertEquals("{'payments':{'count':1,'payment':{'card':'****4444'}}}",
      response(new Summarized(List.of(new Masked(CARD)))));
    assertEquals(0, HttpForm.create(Summarized.class).service().version());
  }

  static final class Namesakes {
    private String userName = "shown";
    private String username = "private";

    public String getUserName() {
      return userName;
    }
  }

  interface Identified<T> {
    @JsonProperty
    T id();
  }

  static final class Ticket implements Identified<String> {
    private String id = "7";

    @Override
    public String id() {
      return "#" + id;
    }
  }

  @Test
  void anAccessorInheritsItsAnnotation() {
    assertEquals("{'id':'#7'}", response(new Ticket()));
  }

  @Test
  void anAccessorBelongsToOneField() {
    assertEquals("{'userName':'shown'}", response(new Namesakes()));
  }

  static final class Fluent {
    private String hash = "";

    public String hash() {
      return hash;
    }
  }

  record Legacy(long created) {
    public Date getCreated() {
      return new Date(created);
    }
  }

  record Foreign(@java.beans.Transient String session) {
  }

  record Concealed(@JsonIgnore Optional<Fluent> ignored, @JsonIgnoreProperties("created") Legacy reduced) {
  }

  record Import(Legacy legacy, Foreign foreign) implements Command<Void> {
  }

  @Test
  void whatResponsesCannotHonorIsAnErrorOnlyIfItCanReachThem() {
    assertNames(refusal(() -> HttpForm.create(Fluent.class)), "Fluent.hash, because Jackson would not call");
    assertNames(refusal(() -> HttpForm.create(Legacy.class)), "Legacy.created through getCreated()");
    assertNames(refusal(() -> HttpForm.create(Foreign.class)), "@java.beans.Transient on");

    assertEquals("{'reduced':{}}", response(new Concealed(Optional.of(new Fluent()), new Legacy(1))));
    Service.create("a", HttpForm.State.class).command(Import.class, (state, command, step) -> null).newMachine();
  }

  record Charged(long cents, String card) {
    Charged {
      cents += 30;
    }

    @Override
    public String card() {
      return "****";
    }
  }

  record Ranking(SortedSet<String> names, SortedMap<String, Integer> points) {
  }

  @Test
  void decodingChangesNeitherValuesNorTheirOrder() {
    SortedMap<String, Integer> points = new TreeMap<>(Comparator.comparing(String::length));
    points.putAll(Map.of("b", 1, "cc", 2, "aaa", 3));

    assertEquals("{'cents':130,'card':'****'}", response(new Charged(100, CARD)));
    assertEquals("{'names':['b','cc','aaa'],'points':{'b':1,'cc':2,'aaa':3}}",
      response(new Ranking((SortedSet<String>) points.keySet(), points)));
  }

  record Receipt(Masked payment, @Since(1) List<String> notes) {
  }

  @Test
  void valuesOfOlderAndNewerCodeAreShownAsThisCodeSays() {
    OutputType output = HttpForm.create(Receipt.class).service().eventOutput();

    for (String stored : List.of("{'payment':{'card':'#'}}", "{'payment':{'card':'#','pin':1},'notes':[],'key':'k'}")) {
      assertEquals("{'payment':{'card':'****4444'},'notes':[]}",
        HttpForm.text(output.forHttp(HttpForm.json(stored.replace("#", CARD)))));
    }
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

  record Wallet(Map<String, List<Optional<Means>>> means, Map<Masked, Box<Cell<Masked>>> byCard) {
  }

  @Test
  void aMaskAppliesAtAnyDepthAndFromAnInheritedAccessor() {
    assertEquals("{'means':{'a':[{'Card':{'number':'****'}}]},"
      + "'byCard':[{'key':{'card':'****4444'},'value':{'value':{'card':'****4444'}}}]}",
      response(new Wallet(Map.of("a", List.of(Optional.of(new Card(CARD)))),
        Map.of(new Masked(CARD), new Box<>(Cell.of(new Masked(CARD)))))));
  }

  static final class Renamed {
    @JsonProperty("number")
    private String raw = CARD;
    @JsonProperty("price")
    private long cents = 150;

    public String getNumber() {
      return "****";
    }

    @JsonIgnore
    public double getPrice() {
      return cents / 100.0;
    }
  }

  static final class Replaced {
    @JsonProperty("card_number")
    private String raw = CARD;

    @JsonProperty("card_number")
    public String masked() {
      return "****";
    }
  }

  @Test
  void anAccessorMayHaveTheJsonNameOfItsField() throws JsonProcessingException {
    assertEquals(new JsonObject(new ObjectMapper().writeValueAsString(new Renamed())),
      HttpForm.json(response(new Renamed())).toJsonObject());
    assertNames(refusal(() -> HttpForm.create(Replaced.class)), "Replaced.masked()");
  }
}
