package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class TextLinksTest {

  @Test
  void everyReferenceInTheDocumentationIsValid() {
    List<SourceFile> files = SourceFile.ofProject();

    assertTrue(files.stream().anyMatch(file -> file.path().equals("src-docs/index.adoc")));
    assertEquals(List.of(), files.stream().map(TextLinks::broken).flatMap(List::stream).toList());
  }

  @Test
  void everySectionThatALinkOrAMessageNamesExists() {
    List<SourceFile> files = SourceFile.ofProject();
    ManualSections sections = new ManualSections(files);

    assertEquals(List.of(), files.stream().filter(file -> !file.path().endsWith("/TextLinksTest.java"))
      .map(sections::brokenReferences).flatMap(List::stream).toList());
  }

  @Test
  void missingSectionsAreFound() {
    ManualSections sections = new ManualSections(List.of(new SourceFile("src-docs/a.adoc", "= A\n== Two clusters\n")));
    for (String reference : List.of("xref:a.adoc#_two_%s[]", "<<_two_%s>>", "[](src-docs/a.adoc#two-%s)",
      "<a href=\"../../a.html#_two_%s\">", "\"see 'Two\"\n  + \" %s' in the manual\"",
      "# See \"Two\n# %s\" in the manual")) {
      assertEquals(List.of(),
        sections.brokenReferences(new SourceFile("src-docs/a.adoc", reference.formatted("clusters"))), reference);
      assertEquals(1,
        sections.brokenReferences(new SourceFile("src-docs/a.adoc", reference.formatted("servers"))).size(), reference);
    }
  }

  @Test
  void brokenReferencesAreFound() {
    for (String text : List.of("xref:gone.adoc[Gone]", "see `protocol/Gone`", "`protocol/RaftCore.java`")) {
      assertEquals(1, TextLinks.broken(new SourceFile("src-docs/a.adoc", text)).size(), text);
    }
    assertEquals(1, TextLinks.broken(new SourceFile("README.md", "[gone](gone/README.md)")).size());
    for (String text : List.of("xref:index.adoc[Index]", "see `protocol/RaftCore`, `node/Env`")) {
      assertEquals(List.of(), TextLinks.broken(new SourceFile("src-docs/a.adoc", text)), text);
    }
    for (String text : List.of("[web](https://example.org)", "[here](#below)", "[docs](src-docs/index.adoc#top)")) {
      assertEquals(List.of(), TextLinks.broken(new SourceFile("README.md", text)), text);
    }
  }
}
