package io.rafty.vertx.benchmarks.failover;

import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.machine.Child;
import io.rafty.vertx.benchmarks.report.Spread;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A cluster with a process for each server, whose leader is frozen ({@code kill -STOP}) or killed ({@code kill -9})
 * again and again, in the same way for every contender.
 */
public final class Elections implements AutoCloseable {

  /** The heap of the process of each server. */
  private static final List<String> HEAP = List.of("-Xms384m", "-Xmx384m");

  private static final String ANSWERED = "answered";
  private static final int START_SECONDS = 60;
  private static final int SETTLE_MILLIS = 1_500;

  /** How a leader is lost. */
  public enum Way { FROZEN, KILLED }

  private record Event(int number, String name, long term, long nanos) {

    String since(long begin) {
      return Setup.id(number) + " " + name + (term > 0 ? " in term " + term : "") + " +"
        + Spread.number((nanos - begin) / 1e6) + " ms";
    }
  }

  /**
   * The duration of one loss of a leader.
   *
   * @param millis from the loss to a command that another leader has answered
   * @param beyond the part of it after the first server began to campaign, or negative if that is not known
   * @param trace  the events until then
   */
  public record Loss(double millis, double beyond, List<String> trace) {
  }

  private final Subject contender;
  private final Setup setup;
  private final boolean trace;
  private final List<Child> servers = new ArrayList<>();
  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private final Set<Integer> complete = new HashSet<>();
  private int leader;
  private int lost;
  private long leads;

  private Elections(Subject contender, Setup setup, boolean trace) {
    this.contender = contender;
    this.setup = setup;
    this.trace = trace;
  }

  public static Elections start(Subject contender, Setup setup, boolean trace)
    throws IOException, InterruptedException {
    Elections elections = new Elections(contender, setup, trace);
    try {
      for (int i = 0; i < setup.nodes(); i++) {
        elections.servers.add(elections.server(i));
      }
      elections.expect("had no leader", event -> event.name().equals(ANSWERED));
      elections.settle();
      return elections;
    } catch (IOException | InterruptedException | RuntimeException e) {
      elections.close();
      throw e;
    }
  }

  private Child server(int number) throws IOException {
    return Child.start(ServerProcess.class, Stream.concat(HEAP.stream(), contender.jvm().stream()).toList(),
      List.of(contender.name(), Integer.toString(number), setup.toJson().encode()),
      result -> events.add(of(number, result)));
  }

  private static Event of(int number, JsonObject result) {
    return new Event(number, result.getString("event"), result.getLong("term"), result.getLong("nanos"));
  }

  /** Waits for the next event of this kind, and keeps track of leaders and members in the events before it. */
  private Optional<Event> next(Predicate<Event> wanted, long end) throws InterruptedException {
    while (System.nanoTime() < end) {
      Event event = events.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (event == null) {
        return Optional.empty();
      }
      note(event);
      if (wanted.test(event)) {
        return Optional.of(event);
      }
    }
    return Optional.empty();
  }

  private void note(Event event) {
    switch (event.name()) {
      case ANSWERED -> {
        if (event.nanos() > leads) {
          leads = event.nanos();
          leader = event.number();
        }
      }
      case "whole" -> complete.add(event.number());
      case "missing", "started" -> complete.remove(event.number());
      default -> {
        // only those who wait for these events need them
      }
    }
  }

  private void expect(String otherwise, Predicate<Event> wanted) throws InterruptedException {
    next(wanted, within(START_SECONDS)).orElseThrow(() ->
      new IllegalStateException(contender.name() + " " + otherwise + " in " + START_SECONDS + " s"));
  }

  private static long within(long seconds) {
    return System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
  }

  /** Waits until all servers have caught up, and have joined again where the contender requires that. */
  public void settle() throws InterruptedException {
    next(event -> false, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SETTLE_MILLIS));
    if (complete.size() < servers.size()) {
      expect("did not take everybody in again", event -> complete.size() == servers.size());
    }
  }

  /** Stops the leader until another server takes over, then brings it back; empty if none has taken over in time. */
  public Optional<Loss> lose(Way way, long seconds) throws IOException, InterruptedException {
    Optional<Loss> loss = stopLeader(way, seconds);
    bringBack(way);
    if (loss.isPresent()) {
      settle();
    }
    return loss;
  }

  /** Stops the leader, and waits until another server has answered a command; empty if none has in time. */
  public Optional<Loss> stopLeader(Way way, long seconds) throws IOException, InterruptedException {
    lost = leader;
    Child process = servers.get(lost);
    long begin = System.nanoTime();
    if (way == Way.KILLED) {
      process.close();
    } else {
      process.signal("-STOP");
    }
    return replaced(begin, System.nanoTime(), seconds);
  }

  /** Undoes {@link #stopLeader}. */
  public void bringBack(Way way) throws IOException, InterruptedException {
    if (way == Way.KILLED) {
      servers.set(lost, server(lost));
      expect("did not start again", event -> event.number() == lost && event.name().equals("started"));
    } else {
      servers.get(lost).signal("-CONT");
    }
  }

  private Optional<Loss> replaced(long begin, long gone, long seconds) throws InterruptedException {
    List<Event> seen = new ArrayList<>();
    Optional<Event> answer = next(event -> {
      boolean counts = event.number() != lost && event.nanos() >= begin;
      if (counts) {
        seen.add(event);
      }
      return counts && event.name().equals(ANSWERED);
    }, within(seconds));
    return answer.map(event -> {
      double beyond = seen.stream().filter(each -> each.name().equals("campaigns")).findFirst()
        .map(first -> (event.nanos() - first.nanos()) / 1e6).orElse(-1.0);
      List<String> told = new ArrayList<>();
      if (trace) {
        told.add("signal done +" + Spread.number((gone - begin) / 1e6) + " ms");
        seen.forEach(each -> told.add(each.since(begin)));
      }
      return new Loss((event.nanos() - begin) / 1e6, beyond, told);
    });
  }

  @Override
  public void close() {
    servers.forEach(Child::close);
  }
}
