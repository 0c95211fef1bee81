package io.rafty.vertx.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.File;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application without the optional dependencies for monitoring. */
@Tag("full")
class WithoutMicrometerTest {

  private static URL[] classPathWithout(String... names) throws MalformedURLException {
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      URI place = Path.of(entry).toUri();
      if (List.of(names).stream().noneMatch(place.toString()::contains)) {
        path.add(place.toURL());
      }
    }
    return path.toArray(URL[]::new);
  }

  @Test
  void aServerRunsWithoutMicrometerHealthChecksAndTheClusterManager() throws Exception {
    try (URLClassLoader bare = new URLClassLoader(classPathWithout("micrometer", "vertx-health-check",
      "rafty-vertx/cluster/", "rafty-vertx-cluster"), ClassLoader.getPlatformClassLoader())) {
      assertThrows(ClassNotFoundException.class, () -> bare.loadClass("io.micrometer.core.instrument.Meter"));
      assertThrows(ClassNotFoundException.class, () -> bare.loadClass("io.vertx.ext.healthchecks.Status"));
      assertThrows(ClassNotFoundException.class, () -> bare.loadClass("io.rafty.vertx.cluster.RaftClusterManager"));
      Callable<?> application = (Callable<?>) bare.loadClass(BareApplication.class.getName())
        .getDeclaredConstructor().newInstance();
      // Vert.x looks for cluster managers through the class loader of the thread
      FutureTask<?> run = new FutureTask<>(application);
      Thread thread = new Thread(run);
      thread.setContextClassLoader(bare);
      thread.start();
      assertEquals("put, page of 200, NoClassDefFoundError", run.get());
    }
  }
}
