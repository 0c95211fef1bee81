package io.rafty.vertx.cost;

import io.rafty.vertx.sim.transport.EventLoopThread;
import java.io.IOException;
import java.nio.file.Path;

/** Counts all costs, and prints them as rows of tables. Its arguments are two free ports and an empty folder. */
final class CostProgram {

  private CostProgram() {
  }

  public static void main(String[] arguments) throws IOException {
    System.out.println(Cost.header(Counters.NAMES));
    EventLoopThread.play(() -> {
      CountedCluster one = new CountedCluster(3, 1);
      print(one.commands("a command: 1 group, 1 in flight", 1, 500));
      print(one.commands("a command: 1 group, 1024 in flight", 1024, 20_000));
      print(one.idle("a second: 1 idle group", 20));
      print(new CountedCluster(5, 1).leaderless("a second: 1 group, 3 of 5 servers down", 60));
      CountedCluster many = new CountedCluster(3, 100);
      print(many.idle("a second: 100 idle groups", 20));
      print(many.commands("a command: 100 groups, 1 in flight", 1, 1_000));
      print(many.commands("a command: 100 groups, 1024 in flight", 1024, 10_000));
      print(new CountedCluster(5, 100).leaderless("a second: 100 groups, 3 of 5 servers down", 2));
    });
    System.out.println(Cost.header(CountedPuts.NAMES));
    print(CountedPuts.count("a put over plain HTTP", Integer.parseInt(arguments[0])));
    System.out.println(Cost.header(CountedCaller.NAMES));
    print(CountedCaller.count("a command of a single caller", Integer.parseInt(arguments[1]), Path.of(arguments[2])));
  }

  private static void print(Cost cost) {
    System.out.println(cost.toRow());
  }
}
