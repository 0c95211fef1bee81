package io.rafty.vertx.cost;

import io.rafty.vertx.sim.transport.EventLoopThread;

/** Counts all costs, and prints them as rows of a table. */
final class CostProgram {

  private CostProgram() {
  }

  public static void main(String[] arguments) {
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
  }

  private static void print(Cost cost) {
    System.out.println(cost.toRow());
  }
}
