package io.rafty.vertx.kill;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades three processes under load from 21e07575 to the working tree, one after the other, with a downgrade in
 * between. No write may be lost or applied twice. The release is built from the repository's history;
 * {@code -Drafty.upgrade.from=COMMIT,COMMIT} selects later commits instead.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class RollingUpgradeTrial {

  @TempDir
  private Path folder;

  static List<String> releases() {
    return List.of(System.getProperty("rafty.upgrade.from", "21e07575").split(","));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aClusterUnderLoadIsUpgradedServerByServerAndBack(String release) throws IOException {
    try (MixedCluster cluster = new MixedCluster(folder, List.of())) {
      new ServerUpgrade(cluster).playFrom(Build.released(release));
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void serversWithBusyAndIdleGroupsAreUpgradedAndBack(String release) throws IOException {
    try (MixedCluster cluster = new MixedCluster(folder, List.of("orders", "users", ServerUpgrade.IDLE))) {
      new ServerUpgrade(cluster).playFrom(Build.released(release));
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void clusterManagersWithTheirDataInMemoryAreUpgradedAndBack(String release) throws IOException {
    try (ManagerUpgrade upgrade = new ManagerUpgrade(folder, false)) {
      upgrade.playFrom(Build.released(release));
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void clusterManagersWithDataFoldersAreUpgradedAndBack(String release) throws IOException {
    try (ManagerUpgrade upgrade = new ManagerUpgrade(folder, true)) {
      upgrade.playFrom(Build.released(release));
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aServiceKeepsEachAcknowledgedWriteThroughAnUpgradeAndBack(String release) throws IOException {
    try (ServiceUpgrade upgrade = new ServiceUpgrade(folder)) {
      upgrade.playFrom(Build.released(release, List.of(Catalog.class, CatalogServer.class)));
    }
  }
}
