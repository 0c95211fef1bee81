package io.rafty.vertx.service.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.testing.FeatureSpecificTestSuiteBuilder;
import com.google.common.collect.testing.ListTestSuiteBuilder;
import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.NavigableSetTestSuiteBuilder;
import com.google.common.collect.testing.QueueTestSuiteBuilder;
import com.google.common.collect.testing.TestStringListGenerator;
import com.google.common.collect.testing.TestStringQueueGenerator;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.TestStringSortedSetGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.Feature;
import com.google.common.collect.testing.features.ListFeature;
import com.google.common.collect.testing.features.MapFeature;
import com.google.common.collect.testing.features.SetFeature;
import io.rafty.vertx.service.internal.json.SerializationSettings;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import junit.framework.TestResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The collections of a state pass Guava's suites for their interfaces, with all views and iterators. */
@Tag("full")
class CollectionSuitesTest {

  record State(NavigableMap<String, String> map, NavigableSet<String> set, List<String> list, Deque<String> queue) {
  }

  private static final SingleValueView.Type NO_CELLS = new SingleValueView.Type(Void.class, () -> null);

  /** A small pool of stores, which is enough because a test uses only a few collections at a time. */
  private final List<StateStore> stores = Stream.generate(() -> new StateStore(State.class, NO_CELLS,
    extension -> new TypeSerializers(new SerializationSettings() { }, extension))).limit(8).toList();
  private int next;

  private State emptyState() {
    StateStore store = stores.get(next++ % stores.size());
    store.undo(0);
    return (State) store.state();
  }

  private static <C extends Collection<String>> C filled(C collection, String[] elements) {
    Collections.addAll(collection, elements);
    return collection;
  }

  private void passes(FeatureSpecificTestSuiteBuilder<?, ?> builder, Feature<?>... features) {
    TestResult result = new TestResult();
    inHandlers(0, () -> builder.named("state").withFeatures(features).withFeatures(CollectionSize.ANY,
      CollectionFeature.KNOWN_ORDER, CollectionFeature.SUPPORTS_ITERATOR_REMOVE).createTestSuite().run(result));
    assertEquals(List.of(), Stream.of(result.failures(), result.errors()).flatMap(all -> Collections.list(all).stream())
      .limit(10).map(Object::toString).toList());
    assertTrue(result.runCount() > 100, () -> result.runCount() + " tests");
  }

  private boolean inHandlers(int entered, Runnable tests) {
    if (entered < stores.size()) {
      stores.get(entered).begin();
      return stores.get(entered).handle(() -> inHandlers(entered + 1, tests));
    }
    tests.run();
    return true;
  }

  @Test
  void map() {
    passes(NavigableMapTestSuiteBuilder.using(new TestStringSortedMapGenerator() {
      @Override
      protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
        SortedMap<String, String> map = emptyState().map;
        Stream.of(entries).forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        return map;
      }
    }), MapFeature.GENERAL_PURPOSE, MapFeature.ALLOWS_NULL_VALUES, MapFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION);
  }

  @Test
  void set() {
    passes(NavigableSetTestSuiteBuilder.using(new TestStringSortedSetGenerator() {
      @Override
      protected SortedSet<String> create(String[] elements) {
        return filled(emptyState().set, elements);
      }
    }), SetFeature.GENERAL_PURPOSE, CollectionFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION);
  }

  @Test
  void list() {
    passes(ListTestSuiteBuilder.using(new TestStringListGenerator() {
      @Override
      protected List<String> create(String[] elements) {
        return filled(emptyState().list, elements);
      }
    }), ListFeature.GENERAL_PURPOSE, CollectionFeature.ALLOWS_NULL_VALUES,
      CollectionFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION);
  }

  @Test
  void queue() {
    passes(QueueTestSuiteBuilder.using(new TestStringQueueGenerator() {
      @Override
      protected Queue<String> create(String[] elements) {
        return filled(emptyState().queue, elements);
      }
    }), CollectionFeature.GENERAL_PURPOSE, CollectionFeature.ALLOWS_NULL_QUERIES,
      CollectionFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION);
  }
}
