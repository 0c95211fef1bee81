package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.SourceFile;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the manual, and reads it in a browser from its files. */
class ManualSiteTrial {

  private static final Path MANUAL = SourceFile.root().resolve("src-docs");
  private static final Path SITE = MANUAL.resolve("target/html");
  private static final Map<String, Integer> KEYS = Map.of("Tab", 9, "Enter", 13, "Escape", 27, "ArrowDown", 40,
    "/", 191);
  private static final Vertx VERTX = Vertx.vertx();

  private static Browser browser;

  @BeforeAll
  static void build(@TempDir Path folder) throws Exception {
    Path program = Browser.program();
    Process maven = new ProcessBuilder("./mvnw", "-q", "-B", "-f", "src-docs", "asciidoctor:process-asciidoc@html")
      .directory(SourceFile.root().toFile()).redirectErrorStream(true).start();
    String said = String.join("\n", maven.inputReader().lines().toList());
    assertEquals(0, maven.waitFor(), said);
    browser = Browser.start(VERTX, program, folder);
  }

  @AfterAll
  static void endBrowser() {
    if (browser != null) {
      browser.close();
    }
    await(VERTX.close());
  }

  @BeforeEach
  void openTheFirstPage() {
    browser.look(1400, 900, false);
    browser.open("about:blank");
    browser.open(SITE.resolve("index.html").toUri().toString());
  }

  @AfterEach
  void noScriptHasFailed() {
    assertEquals(List.of(), browser.errors());
  }

  @Test
  void nextLeadsThroughAllPagesOfTheIndexAndEachFitsAPhoneWithoutNetwork() throws IOException {
    browser.look(360, 740, true);
    String before = "index.html";
    for (String name : all("xref:(.+?)\\.adoc", MANUAL.resolve("index.adoc"))) {
      String page = name + ".html";
      browser.click("[rel=next]");
      arrivesAt(page);
      assertEquals(before, target("[rel=prev]"));
      assertEquals(page, target("#pages [aria-current]"));
      assertEquals(360, browser.evaluate("document.documentElement.scrollWidth"), page);
      assertEquals(true, browser.evaluate("[...document.querySelectorAll('[src], link')]"
        + ".every(part => (part.src ?? part.href).startsWith('file:') && part.naturalWidth !== 0)"), page);
      before = page;
    }
    assertEquals(0, browser.evaluate("document.querySelectorAll('[rel=next]').length"));
  }

  @Test
  void onAPhoneAButtonShowsThePages() {
    String visible = "document.querySelector('#pages').checkVisibility()";
    assertEquals(true, browser.evaluate(visible));
    browser.look(360, 740, false);
    assertEquals(false, browser.evaluate(visible));
    browser.click("#menu");
    browser.click("#pages [href='operations.html']");
    arrivesAt("operations.html");
  }

  @Test
  void theKeyboardSkipsTheNavigationAndChoosesAResult() {
    press("Tab", "Enter", "Tab");
    assertEquals("getting-started.html", target("main :focus"));
    search("snapshot");
    String second = target("dialog li:nth-child(2) a");
    press("ArrowDown", "ArrowDown", "Enter");
    arrivesAt(second);
    search("maxPendingRequests");
    press("Enter");
    arrivesAt("reference.html#row-maxPendingRequests");
  }

  @Test
  void topicsAndErrorCodesFindTheirSection() {
    Map.of("systemd", "deployment.html#_run_under_systemd",
      "heap size", "deployment.html#_choose_the_heap_size",
      "how do I rotate secrets", "security.html#_rotate_keys_and_secrets",
      "NO_LEADER", "errors.html#row-NO_LEADER").forEach((query, section) -> {
        search(query);
        assertEquals(section, target("dialog a"), query);
        press("Escape");
      });
    search("<img src=xyzzy onerror=plugh()> [(\\");
    assertTrue(browser.text("[role=status]").startsWith("Nothing found"));
  }

  @Test
  void codeHasColoursInLightAndDark() {
    browser.open(SITE.resolve("raft-library.html").toUri().toString());
    Object light = colour("pre .k");
    assertNotEquals(colour("pre"), light);
    browser.look(1400, 900, true);
    assertNotEquals(light, colour("pre .k"));
    assertNotEquals(colour("pre"), colour("pre .k"));
  }

  private static void search(String query) {
    press("/");
    browser.evaluate("document.execCommand('insertText', false, " + Browser.quoted(query) + ")");
    browser.until("document.querySelector('[role=status]').innerText");
  }

  private static void press(String... keys) {
    List.of(keys).forEach(key -> browser.press(key, KEYS.get(key)));
  }

  private static void arrivesAt(String page) {
    browser.until("location.href.endsWith('/" + page + "') && document.readyState === 'complete'");
  }

  private static String target(String link) {
    return (String) browser.evaluate("document.querySelector('" + link + "').getAttribute('href')");
  }

  private static Object colour(String selector) {
    return browser.evaluate("getComputedStyle(document.querySelector('" + selector + "')).color");
  }

  private static List<String> all(String pattern, Path file) throws IOException {
    return Pattern.compile(pattern).matcher(Files.readString(file)).results().map(found -> found.group(1)).toList();
  }
}
