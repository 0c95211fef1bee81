package io.rafty.vertx.internal.node;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Role;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingOptions;
import io.vertx.core.tracing.TracingPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The spans of commands that a Vert.x tracer gets. */
class SpansTest {

  /** The span of one request. */
  private record Span(Context caller, String operation, Map<String, String> begun, Map<String, String> ended,
                      Optional<Throwable> failure) {
  }

  /** Records spans of requests, unless there is no active trace that they could be part of. */
  private static final class Tracer implements VertxTracer<Object, Span> {

    private final List<Span> ended = new CopyOnWriteArrayList<>();
    private volatile boolean tracing = true;

    @Override
    public <R> Span sendRequest(Context context, SpanKind kind, TracingPolicy policy, R request, String operation,
                                BiConsumer<String, String> headers, TagExtractor<R> tags) {
      assertEquals(TracingPolicy.PROPAGATE, policy);
      assertSame(context, Vertx.currentContext());
      return tracing ? new Span(context, operation, tags.extract(request), Map.of(), Optional.empty()) : null;
    }

    @Override
    public <R> void receiveResponse(Context context, R response, Span span, Throwable failure, TagExtractor<R> tags) {
      assertSame(context, span.caller());
      assertSame(context, Vertx.currentContext());
      ended.add(new Span(context, span.operation(), span.begun(), new TreeMap<>(tags.extract(response)),
        Optional.ofNullable(failure)));
    }
  }

  private final Tracer tracer = new Tracer();
  private Vertx vertx;
  private RaftNode node;

  @BeforeEach
  void start() throws Exception {
    vertx = traced();
    node = RaftNode.create(vertx, new RaftOptions().setNodeId("a").setMaxCommandBytes(100)
      .setAddress("localhost:1/groups/orders"), InMemoryLog.create(), SnapshotStore.none(),
      KeyValueStateMachine.create(), InProcessPeers.create());
    Promise<Void> leads = Promise.promise();
    node.onChange(state -> {
      if (state.isLeader()) {
        leads.tryComplete();
      }
    });
    await(node.start().compose(started -> leads.future()));
  }

  private Vertx traced() {
    return Vertx.builder().with(new VertxOptions().setTracingOptions(new TracingOptions()))
      .withTracer(options -> tracer).build();
  }

  @AfterEach
  void stop() throws Exception {
    await(vertx.close());
  }

  /** Makes a request on its own context, and completes after the tracer has got the whole span. */
  private <T> Future<T> inContext(Supplier<Future<T>> request) {
    Promise<T> outcome = Promise.promise();
    vertx.getOrCreateContext().runOnContext(nothing -> request.get().onComplete(outcome));
    return outcome.future();
  }

  private Future<Buffer> put() {
    return node.request(KvCommand.CODEC.encode(KvCommand.put("key", Buffer.buffer("value"), KvCommand.ANY)));
  }

  @Test
  void theSpanOfACommandContainsItsIndexAndTerm() throws Exception {
    await(inContext(this::put));
    assertEquals(1, tracer.ended.size());
    Span span = tracer.ended.get(0);
    assertEquals("rafty.command", span.operation());
    assertEquals(Map.of("rafty.node", "a", "rafty.group", "orders"), span.begun());
    assertEquals(Map.of("rafty.index", "" + node.state().commitIndex(), "rafty.term", "" + node.state().term()),
      span.ended());
    assertEquals(Optional.empty(), span.failure());
    await(inContext(() -> node.readLocal(KvCommand.CODEC.encode(KvCommand.get("key")))));
    assertEquals("rafty.local_read", tracer.ended.get(1).operation());
  }

  @Test
  @Tag("full")
  void aForwardedCommandHasASpanOnlyAtTheServerThatWasAsked() throws Exception {
    await(vertx.close());
    vertx = traced();
    InProcessPeers peers = InProcessPeers.create();
    Promise<Void> followed = Promise.promise();
    List<RaftNode> nodes = new ArrayList<>();
    for (String id : List.of("a", "b")) {
      RaftNode made = RaftNode.create(vertx, new RaftOptions().setNodeId(id).setAddress(id), InMemoryLog.create(),
        SnapshotStore.none(), KeyValueStateMachine.create(), peers);
      peers.register(id, made);
      nodes.add(made);
      made.onChange(state -> {
        if (state.role() == Role.FOLLOWER && state.leaderId().isPresent()) {
          followed.tryComplete();
        }
      });
    }
    await(Future.join(nodes.get(0).start(), nodes.get(1).start()).compose(started -> followed.future()));
    node = nodes.stream().filter(each -> !each.state().isLeader()).findFirst().orElseThrow();
    String asked = node.state().id();
    await(inContext(this::put));
    assertEquals(1, tracer.ended.size(), tracer.ended::toString);
    Span span = tracer.ended.get(0);
    assertEquals(asked, span.begun().get("rafty.node"));
    assertEquals(Optional.empty(), span.failure());
    long index = Long.parseLong(span.ended().get("rafty.index"));
    assertTrue(index <= node.state().lastIndex(), () -> index + " of " + node.state());
    for (RaftNode each : nodes) {
      await(each.stop());
    }
  }

  @Test
  void theSpanOfARejectedCommandFails() throws Exception {
    await(inContext(() -> node.request(Buffer.buffer(new byte[200])).recover(failure -> Future.succeededFuture())));
    assertEquals(1, tracer.ended.size());
    assertInstanceOf(RejectedException.class, tracer.ended.get(0).failure().orElseThrow());
  }

  @Test
  void commandsWithoutATraceHaveNoSpan() throws Exception {
    tracer.tracing = false;
    await(inContext(this::put));
    tracer.tracing = true;
    await(put());
    assertEquals(List.of(), tracer.ended);
  }
}
