package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.transaction.CommandHandlerOutcome;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Patterns that are allowed, but usually lose data, cause a warning. Similar code that is correct does not. */
class LikelyMistakesTest {

  record Article(String slug, Set<String> fans) {
  }

  record Profile(Optional<JsonObject> settings) {
  }

  record Blog(Map<Long, Article> byId, Map<String, Article> bySlug, List<Article> all, Map<String, JsonObject> json,
              Map<String, Profile> profiles, Map<String, List<JsonObject>> history, Deque<JsonObject> jobs) {
  }

  private final ScriptedService<Blog, Void> blog = ScriptedService.of(Blog.class);

  private void assertWarns(Consumer<Blog> handler, String... parts) {
    List<CommandHandlerOutcome.Warning> warnings = blog.run(handler).warnings();
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(Stream.of(parts).allMatch(warnings.get(0).message()::contains), warnings::toString);
  }

  private void assertSilent(Consumer<Blog> handler) {
    assertEquals(List.of(), blog.run(handler).warnings());
  }

  @Test
  void oneCollectionInTwoPlacesIsNamed() {
    assertWarns(state -> {
      Article article = new Article("a", new HashSet<>());
      state.byId.put(1L, article);
      state.bySlug.put("a", article);
    }, "Article.fans", "Blog.byId", "Blog.bySlug", "handler of Run");
    assertWarns(state -> state.all.add(state.byId.get(1L)), "Article.fans", "Blog.byId", "Blog.all");
  }

  @Test
  void aMovedOrImmutableCollectionIsNotShared() {
    assertSilent(state -> {
      Article article = new Article("a", Set.of("ann"));
      state.byId.put(1L, article);
      state.bySlug.put("a", article);
    });
    assertSilent(state -> state.all.add(state.byId.remove(1L)));
    assertSilent(state -> {
      state.all.add(new Article("0", new HashSet<>()));
      state.all.sort(Comparator.comparing(Article::slug));
      state.byId.put(2L, state.all.remove(0));
    });
  }

  @Test
  void aChangedCopyIsFoundOnlyIfThatIsAskedFor() {
    Consumer<Blog> lost = state -> state.json.computeIfAbsent("a", key -> new JsonObject()).put("theme", "dark");
    assertSilent(lost);
    blog.leader.machine.detectLikelyMistakes();
    assertWarns(lost, "JsonObject", "Blog.json");
    assertWarns(state -> state.json.computeIfAbsent("b", key -> new JsonObject()).put("size", 1), "Blog.json");
    blog.run(state -> state.profiles.put("a", new Profile(Optional.of(new JsonObject()))));
    assertWarns(state -> state.profiles.get("a").settings.orElseThrow().put("a", 1), "Blog.profiles");
  }

  @Test
  void aCopyThatIsPutBackAnywhereIsNotLost() {
    blog.leader.machine.detectLikelyMistakes();
    blog.run(state -> state.json.put("a", new JsonObject()));
    assertSilent(state -> state.json.put("a", state.json.get("a").put("name", "Zoë \"日本\" 📚")));
    assertSilent(state -> state.json.put("b", JsonObject.of("inner", state.json.get("a").put("b", 2))));
    assertSilent(state -> state.history.put("a", new ArrayList<>(List.of(state.json.get("a").put("c", 3)))));
    assertSilent(state -> state.json.get("a").copy().put("d", 4));
  }

  @Test
  void aValueThatHasLeftTheStateMayBeChanged() {
    blog.leader.machine.detectLikelyMistakes();
    blog.run(state -> {
      List.of("a", "b", "c").forEach(key -> state.json.put(key, new JsonObject()));
      state.jobs.add(new JsonObject());
    });
    assertSilent(state -> state.json.remove("a").put("deleted", true));
    assertSilent(state -> state.json.put("b", new JsonObject()).put("replaced", true));
    assertSilent(state -> state.json.put("c", state.json.get("c").put("a", 1).copy().put("b", 2)));
    assertSilent(state -> state.jobs.poll().put("worker", "ann"));
    assertWarns(state -> {
      JsonObject moved = state.json.remove("c");
      state.json.put("d", moved);
      moved.put("late", true);
    }, "Blog.json");
  }

  record Roles(Map<String, List<String>> byUser) {
  }

  @Test
  void aConstantThatCannotGrowIsNotShared() {
    ScriptedService<Roles, Void> roles = ScriptedService.of(Roles.class);
    for (List<String> constant : List.of(Arrays.asList("read", "write"), Collections.nCopies(2, "read"))) {
      assertEquals(List.of(),
        roles.run(state -> state.byUser.putAll(Map.of("ann", constant, "bob", constant))).warnings());
    }
  }
}
