package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.deploys.MigrationDeploys.IDS;
import static io.rafty.vertx.scenario.deploys.MigrationDeploys.assertContains;
import static io.rafty.vertx.scenario.deploys.MigrationDeploys.handlers;

import io.rafty.vertx.Depth;
import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.deploys.MigrationDeploys.Conversion;
import io.rafty.vertx.scenario.deploys.MigrationDeploys.Shop;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.SimServer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Deploys correct and faulty lists of migrations while the leadership moves, servers crash and commands go on. Each
 * element must be converted once. A faulty deploy must be rejected, and the previous code must then start again.
 * Each {@link DeployMistake} in migrations, backfills and versions must also have a way out.
 */
@Simulated
@Tag("full")
class RandomMigrationDeploysTest {

  private enum Deploy { NEW, OVERTAKEN, DELETED, LATE, REUSED, SWAPPED, DELETED_UNFINISHED }

  private MigrationDeploys shop;
  private SplittableRandom dice;
  /** The conversions that the cluster has made, and those of them that are still in its code. */
  private final List<Conversion> made = new ArrayList<>();
  private final List<Conversion> inCode = new ArrayList<>();

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(4, 100));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @ExpectSevere("the migration to version")
  void eachElementIsConvertedOnceOrTheDeployIsRejected(int seed) {
    dice = new SplittableRandom(seed);
    shop = new MigrationDeploys(seed);
    shop.start(shop.release());
    List<Deploy> deploys = new ArrayList<>(List.of(Deploy.values()));
    Collections.shuffle(deploys, new Random(dice.nextLong()));
    deploys.addAll(0, List.of(Deploy.NEW, Deploy.NEW));
    for (Deploy each : deploys) {
      play(each);
      shop.assertConverted(made);
    }
  }

  static Stream<DeployMistake> mistakes() {
    return Stream.of(MigrationMistakes.all(), UnfinishedMigrationMistakes.all()).flatMap(List::stream);
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void anOperatorWhoFollowsTheMessagesGetsAWorkingCluster(DeployMistake mistake) {
    mistake.assertAdviceHelps();
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void aDeploymentThatHasReachedNoNewVersionCanBeRolledBack(DeployMistake mistake) {
    mistake.assertRollbackHelps();
  }

  /** Plays one mistake, for a planted bug. */
  static void playMistake(String name) {
    mistakes().filter(each -> each.name().equals(name)).forEach(DeployMistake::assertAdviceHelps);
  }

  private void play(Deploy deploy) {
    Conversion past = made.isEmpty() ? null : made.get(dice.nextInt(made.size()));
    switch (deploy) {
      case NEW -> addMigration();
      case OVERTAKEN -> {
        // another branch has reached some servers when the next release is rolled out
        List<Conversion> other = List.of(new Conversion(2 * made.size() + 1, "O", dice.nextBoolean(), false));
        String canary = roll(shop.with(current(), other), 1).get(0);
        made.add(next());
        inCode.add(made.get(made.size() - 1));
        IDS.stream().filter(id -> !id.equals(canary)).forEach(id -> shop.deploy(current(), id));
        shop.cluster.server(canary).node().transferLeadership(canary);
        shop.cluster.run(5_000);
        shop.deploy(current(), canary);
      }
      case DELETED -> {
        inCode.remove(past);
        roll(current(), IDS.size());
      }
      // only even numbers are in use
      case LATE -> assertRejected(List.of(), new Conversion(past.version() - 1, "L", dice.nextBoolean(), false));
      case REUSED -> assertRejected(List.of(past),
        new Conversion(past.version(), "R", past.isNamed() ? past.ofPrices() : !past.ofPrices(), dice.nextBoolean()));
      case SWAPPED -> assertRejected(made.subList(0, 2), made.get(0).inVersion(made.get(1).version()),
        made.get(1).inVersion(made.get(0).version()));
      case DELETED_UNFINISHED -> {
        shop.isStuck = true;
        addMigration();
        shop.cluster.run(10_000);
        assertRejected(List.of(made.get(made.size() - 1)));
        shop.isStuck = false;
      }
    }
  }

  /** The first two migrations have different sources, because a swap is otherwise noticed only with names. */
  private Conversion next() {
    return new Conversion(2 * made.size() + 2, String.valueOf((char) ('a' + made.size())), made.size() % 2 == 0,
      dice.nextBoolean());
  }

  private void addMigration() {
    made.add(next());
    inCode.add(made.get(made.size() - 1));
    roll(current(), IDS.size());
  }

  private Service<Shop, Void> current() {
    int deleted = made.stream().filter(each -> !inCode.contains(each)).mapToInt(Conversion::version).max().orElse(0);
    return shop.with(handlers(List.copyOf(made)).requiresVersion(deleted), inCode);
  }

  private void assertRejected(List<Conversion> removed, Conversion... added) {
    List<Conversion> migrations = new ArrayList<>(inCode);
    migrations.removeAll(removed);
    migrations.addAll(List.of(added));
    List<Conversion> expected = new ArrayList<>(made);
    expected.addAll(List.of(added));
    expected.sort(Comparator.comparing(Conversion::version));
    Service<Shop, Void> faulty = shop.with(handlers(expected).version(2 * made.size() + dice.nextInt(2)), migrations);
    List<String> deployed = roll(faulty, 1 + dice.nextInt(IDS.size()));
    shop.cluster.runUntil("all rejections", 60_000, () -> deployed.stream().allMatch(shop::hasStopped));
    deployed.forEach(id -> assertContains(shop.note(id), "this code does not fit the data"));
    roll(current(), IDS.size());
  }

  /** Deploys to so many servers, and returns them. */
  private List<String> roll(Service<Shop, Void> release, int servers) {
    List<String> order = new ArrayList<>(IDS);
    Collections.shuffle(order, new Random(dice.nextLong()));
    for (String id : order.subList(0, servers)) {
      shop.restart(release, id);
      for (int events = dice.nextInt(6); events > 0; events--) {
        shop.cluster.run(dice.nextInt(dice.nextBoolean() ? 50 : 3_000));
        disturb(release, id);
      }
    }
    return order.subList(0, servers);
  }

  private void disturb(Service<Shop, Void> release, String deployed) {
    SimServer any = shop.cluster.server(IDS.get(dice.nextInt(IDS.size())));
    switch (dice.nextInt(6)) {
      case 0 -> any.node().snapshot().onSuccess(reader -> reader.close());
      case 1 -> shop.restart(release, deployed);
      case 2 -> any.node().transferLeadership(deployed);
      case 3 -> any.node().transferLeadership(any.id());
      default -> shop.cluster.leader().ifPresent(leader -> shop.tryAdd(1 + dice.nextInt(50)));
    }
  }
}
