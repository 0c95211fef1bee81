package io.rafty.vertx.testkit;

import io.rafty.vertx.StateMachines;
import io.vertx.core.Context;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The application's state machines in one process of a server, with their context and folder. */
final class StateMachineInstances implements AutoCloseable {

  private final StateMachineTestEnvironment host;
  private final Path folder;
  private final Context context;
  private final Map<String, StateMachineUnderTest> machines = new TreeMap<>();
  private boolean closed;

  StateMachineInstances(StateMachineTestEnvironment host, String id, Path folder, Context context,
                        StateMachines created) {
    this.host = host;
    this.folder = folder;
    this.context = context;
    created.byName()
      .forEach((name, machine) -> machines.put(name, new StateMachineUnderTest(host, context, id, name, machine)));
  }

  Collection<StateMachineUnderTest> machines() {
    return machines.values();
  }

  StateMachineUnderTest machine(String name) {
    return Objects.requireNonNull(machines.get(name), name);
  }

  boolean hasFiles() {
    try {
      return !StateMachineFolderOperations.isEmpty(folder);
    } catch (IOException e) {
      throw new UncheckedIOException("the test kit cannot read " + folder, e);
    }
  }

  /** Ends the process as {@code kill -9} does: resources are released, but anything written while closing is lost. */
  void crash() {
    keepImage();
    crashToImage();
  }

  private Path image() {
    return folder.resolveSibling(folder.getFileName() + "-at-crash");
  }

  /** Copies the folder as a crash would leave it now. */
  void keepImage() {
    try {
      StateMachineFolderOperations.delete(image());
      StateMachineFolderOperations.copy(folder, image());
    } catch (IOException e) {
      throw new UncheckedIOException("the test kit cannot copy " + folder, e);
    }
  }

  /** Simulates a crash at the time of the last {@link #keepImage}. */
  void crashToImage() {
    try {
      close();
      StateMachineFolderOperations.delete(folder);
      Files.move(image(), folder);
    } catch (IOException e) {
      throw new UncheckedIOException("the test kit cannot keep " + folder + " as it was at the crash", e);
    }
  }

  @Override
  public void close() {
    if (!closed && !host.stuck()) {
      closed = true;
      machines.values().forEach(StateMachineUnderTest::close);
      context.owner().undeploy(context.deploymentID()).await();
    }
  }
}
