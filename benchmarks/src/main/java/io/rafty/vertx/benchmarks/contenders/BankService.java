package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.load.Workload;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Step;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A service with a large state: each command moves one cent between two random accounts. */
public final class BankService implements Workload {

  /** The name of the subject. */
  public static final String SUBJECT = "Service.create with accounts";

  public static final int ACCOUNTS = 100_000;
  public static final long OPENING_CENTS = 1_000_000;

  private static final int ACCOUNTS_PER_COMMAND = 1_000;

  record Account(String owner, String address, long cents) {
  }

  record Bank(Map<Long, Account> accounts) {
  }

  record Open(long first, int count) implements Command<Void> {
  }

  /** A transfer between two accounts. Its result is the new balance of the receiver. */
  record Transfer(long from, long to, long cents) implements Command<Long> {
  }

  record Balance(long account) implements Query<Long> {
  }

  record Total() implements Query<Long> {
  }

  private final Service<Bank, Void> service = Service.create("bank", Bank.class)
    .command(Open.class, BankService::open)
    .command(Transfer.class, BankService::transfer)
    .query(Balance.class, (bank, query, now) -> account(bank, query.account()).cents())
    .query(Total.class, (bank, query, now) -> bank.accounts().values().stream().mapToLong(Account::cents).sum());
  private final RandomGenerator random = new SplittableRandom(1);
  private final VerticleCluster cluster;

  /** Starts a cluster, and opens the accounts. */
  public BankService(Setup setup) throws InterruptedException {
    cluster = VerticleCluster.start(setup, service::newMachine);
    for (int first = 0; first < ACCOUNTS; first += ACCOUNTS_PER_COMMAND) {
      RaftyContender.await(service.on(cluster.leader().node()).request(new Open(first, ACCOUNTS_PER_COMMAND)));
    }
  }

  private static @Nullable Void open(Bank bank, Open open, Step<Void> step) {
    for (long id = open.first(); id < open.first() + open.count(); id++) {
      bank.accounts().put(id, new Account("owner " + id, id + " Long Street", OPENING_CENTS));
    }
    return null;
  }

  private static long transfer(Bank bank, Transfer transfer, Step<Void> step) {
    if (add(bank, transfer.from(), -transfer.cents()) < 0) {
      throw new CommandFailedException("account " + transfer.from() + " has too little money");
    }
    return add(bank, transfer.to(), transfer.cents());
  }

  private static long add(Bank bank, long id, long cents) {
    Account old = account(bank, id);
    bank.accounts().put(id, new Account(old.owner(), old.address(), old.cents() + cents));
    return old.cents() + cents;
  }

  private static Account account(Bank bank, long id) {
    return Objects.requireNonNull(bank.accounts().get(id));
  }

  @Override
  public Request request(Work work) throws InterruptedException {
    boolean mixed = work.kind() == Work.Kind.HALF_READS;
    return cluster.request(work, server -> {
      ServiceNode<Void> bank = service.on(server.node());
      return () -> mixed && random.nextBoolean() ? bank.read(new Balance(random.nextInt(ACCOUNTS)))
        : bank.request(new Transfer(random.nextInt(ACCOUNTS), random.nextInt(ACCOUNTS), 1));
    });
  }

  /** Each server adds up its own copy of the accounts. */
  @Override
  public void check() {
    for (RaftNode node : cluster.nodes()) {
      checkTotal(SUBJECT, RaftyContender.await(service.on(node).read(new Total())));
    }
  }

  /**
   * Checks the sum of all accounts.
   *
   * @throws IllegalStateException if money was lost or created
   */
  public static void checkTotal(String subject, long cents) {
    if (cents != ACCOUNTS * OPENING_CENTS) {
      throw new IllegalStateException("the accounts of " + subject + " hold " + cents + " cents instead of "
        + ACCOUNTS * OPENING_CENTS + "; find this bug before you use any figure of this run");
    }
  }
}
