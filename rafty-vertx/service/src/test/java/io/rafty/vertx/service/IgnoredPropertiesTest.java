package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** {@code @JsonIgnoreProperties} changes request bodies and responses, and nothing that is stored. */
class IgnoredPropertiesTest {

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Tolerant(String name, Optional<Strict> inner) {
  }

  record Strict(String name) {
  }

  @JsonIgnoreProperties({"admin", "csrf"})
  record Account(String name, boolean admin) {
  }

  record Article(String title, @JsonProperty("text") String body, Optional<Article> reply) {
  }

  record Page(@JsonIgnoreProperties("text") List<Article> articles, Article featured) {
  }

  record Envelope(@JsonIgnoreProperties(ignoreUnknown = true) Strict content) {
  }

  record Keys(@JsonIgnoreProperties("secret") List<Map<String, String>> all) {
  }

  private static void assertRejected(String path, Executable read) {
    String message = assertThrows(IllegalArgumentException.class, read).getMessage();
    assertTrue(message.contains(path), message);
  }

  @Test
  void unknownFieldsAreSkippedOnlyInABodyAndOnlyInThatClass() {
    HttpForm<Tolerant> form = HttpForm.create(Tolerant.class);
    assertEquals(new Tolerant("ann", Optional.empty()), form.body("{'more':{'a':[1]},'name':'ann'}"));
    assertRejected("'/inner/more'", () -> form.body("{'name':'ann','inner':{'name':'bob','more':1}}"));
    assertRejected("Tolerant.more", () -> form.command("{'name':'ann','more':1}"));
    assertEquals(List.of(), form.service().warnings());
  }

  @Test
  void listedNamesAreNeitherSetNorShownButStayStored() {
    HttpForm<Account> form = HttpForm.create(Account.class);
    assertEquals(new Account("ann", false), form.body("{'name':'ann','admin':true,'csrf':'x'}"));
    assertRejected("'/other'", () -> form.body("{'name':'ann','other':1}"));
    assertEquals("{'name':'ann'}", form.response(new Account("ann", true)));
    assertEquals("{'name':'ann','admin':true}", form.stored(new Account("ann", true)));
  }

  @Test
  void theAnnotationOfAFieldAppliesToTheNearestObjectsInIt() {
    HttpForm<Page> form = HttpForm.create(Page.class);
    Article reply = new Article("r", "2", Optional.empty());
    Page page = new Page(List.of(new Article("a", "1", Optional.of(reply))), reply);
    String shown = "{'title':'r','text':'2','reply':null}";
    assertEquals("{'articles':[{'title':'a','reply':" + shown + "}],'featured':" + shown + "}", form.response(page));
    assertEquals(page, form.accepted(form.stored(page)));
    for (String name : List.of("text", "body")) {
      assertEquals(new Page(List.of(new Article("a", "", Optional.of(reply))), reply),
        form.body("{'articles':[{'title':'a','" + name + "':'1','reply':" + shown + "}],'featured':" + shown + "}"));
    }
    assertEquals(new Envelope(new Strict("ann")),
      HttpForm.create(Envelope.class).body("{'content':{'name':'ann','more':1}}"));
  }

  @Test
  void keysCannotBeHidden() {
    assertRejected("Keys.all cannot hide the keys", () -> HttpForm.create(Keys.class));
  }
}
