package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.RandomHandler.Tree;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** One mutable collection in two places fails its command. Similar code that is correct does not. */
class SharedCollectionsTest {

  record Article(String slug, Set<String> fans) {
  }

  record Blog(Map<Long, Article> byId, Map<String, Article> bySlug, List<Article> all,
              Map<String, Map<Long, Article>> drafts, Cell<Set<String>> staff) {
  }

  private final ScriptedService<Blog, Void> blog = ScriptedService.of(Blog.class);

  private void assertFails(Consumer<Blog> handler, String... parts) {
    blog.assertFails((state, step) -> handler.accept(state), parts);
  }

  private static Article article(String slug) {
    return new Article(slug, new HashSet<>());
  }

  @Test
  void oneCollectionInTwoPlacesIsNamed() {
    assertFails(state -> {
      Article article = article("a");
      state.byId.put(1L, article);
      state.bySlug.put("a", article);
    }, "Article.fans", "Blog.byId", "Blog.bySlug", "handler of Run");
    blog.run(state -> state.byId.put(1L, article("a")));
    assertFails(state -> state.all.add(state.byId.get(1L)), "Article.fans", "Blog.byId", "Blog.all");
    blog.assertEverywhere("[{}, []]", state -> List.of(state.bySlug, state.all));
  }

  @Test
  void aMovedOrImmutableCollectionIsNotShared() {
    blog.run(state -> {
      Article article = new Article("a", Set.of("ann"));
      state.byId.put(1L, article);
      state.bySlug.put("a", article);
    });
    blog.run(state -> state.all.add(state.byId.remove(1L)));
    blog.run(state -> {
      state.all.add(article("0"));
      state.all.sort(Comparator.comparing(Article::slug));
      state.byId.put(2L, state.all.remove(0));
    });
    blog.assertEverywhere("[[2], 1]", state -> List.of(state.byId.keySet(), state.all.size()));
  }

  @Test
  void aPlaceThatHasLeftTheStateDoesNotCount() {
    blog.run(state -> state.drafts.put("ann", new HashMap<>()));
    blog.run(state -> {
      Article article = article("a");
      state.drafts.get("ann").put(1L, article);
      state.byId.put(1L, article);
      state.drafts.clear();
    });
    blog.assertEverywhere("[1]", state -> state.byId.keySet());
  }

  record Roles(Map<String, List<String>> byUser) {
  }

  @Test
  void aConstantThatCannotGrowIsNotShared() {
    ScriptedService<Roles, Void> roles = ScriptedService.of(Roles.class);
    for (List<String> constant : List.of(Arrays.asList("read", "write"), Collections.nCopies(2, "read"))) {
      roles.run(state -> state.byUser.putAll(Map.of("ann", constant, "bob", constant)));
      roles.assertEverywhere(constant.toString(), state -> state.byUser.get("bob"));
    }
  }

  private ScriptedService<Blog, Void> migrating(Service.Migrator<Blog, Article, Void> function) {
    ScriptedService<Blog, Void> service = new ScriptedService<>(Service.create("blog", Blog.class)
      .migration(1, state -> state.byId.values(), function));
    service.run(state -> state.byId.put(1L, new Article("a", Set.of("ann"))));
    service.reach(1);
    return service;
  }

  @Test
  void aMigrationMayCopyFromItsSource() {
    ScriptedService<Blog, Void> service = migrating((state, article, step) -> state.bySlug.put(article.slug, article));
    assertEquals(Optional.empty(), service.follower.apply(service.leader.commitBackground(10)).bug());
    service.run(state -> state.bySlug.get("a").fans.add("bob"));
    service.assertEverywhere("[[ann], [ann, bob]]",
      state -> List.of(state.byId.get(1L).fans, state.bySlug.get("a").fans));
    service.assertFails((state, step) -> state.all.add(state.byId.get(1L)), "two places");
  }

  @Test
  void aBackfillMayCopyFromItsEntry() {
    ScriptedService<Blog, Void> service = new ScriptedService<>(Service.create("blog", Blog.class)
      .backfill(1, Blog::byId, (state, entry, step) -> state.bySlug.put(entry.getValue().slug, entry.getValue())));
    service.run(state -> state.byId.put(1L, article("a")));
    service.leader.machine.applyUpgradeRecord(service.leader.machine.schema());
    service.reach(1);
    assertEquals(Optional.empty(), service.leader.commitBackground(10).bug());
    assertEquals(Set.of("a"), service.leader.state().bySlug.keySet());
  }

  @Test
  void aMigrationMustNotShareAnyOtherCollection() {
    List<Service.Migrator<Blog, Article, Void>> functions = List.of(
      (state, article, step) -> state.all.addAll(Collections.nCopies(2, article("new"))),
      (state, article, step) -> state.all.add(new Article("new", state.staff.get())));
    for (Service.Migrator<Blog, Article, Void> function : functions) {
      ScriptedService<Blog, Void> service = migrating(function);
      service.leader.commitBackground(10);
      String failure = service.leader.work().migration().orElseThrow().toString();
      assertTrue(failure.contains("two places"), failure);
    }
  }

  @Test
  void aRandomHandlerFailsExactlyIfOrdinaryCollectionsWouldBeShared() {
    int shared = 0;
    for (int seed : Depth.seeds(Depth.seedCount(3, 20, 500)).toArray()) {
      RandomGenerator random = new SplittableRandom(seed);
      ScriptedService<Tree, Void> service = ScriptedService.of(Tree.class);
      Tree model = RandomHandler.emptyModel();
      for (long command : random.longs(200).toArray()) {
        Tree next = RandomHandler.copy(model);
        RandomHandler.runCarelessly(next, command);
        CommandHandlerOutcome outcome = service.attempt((tree, step) -> RandomHandler.runCarelessly(tree, command));
        Optional<String> failure = outcome.refusal().map(Throwable::getMessage);
        assertEquals(RandomHandler.shares(next), failure.isPresent(), "seed " + seed + ": " + failure);
        failure.ifPresent(message -> assertTrue(message.contains("two places"), message));
        shared += failure.isPresent() ? 1 : 0;
        model = failure.isPresent() ? model : RandomHandler.copy(next);
        assertEquals(RandomHandler.describe(model), RandomHandler.describe(service.follower.state()));
      }
    }
    assertTrue(shared > 0);
  }
}
