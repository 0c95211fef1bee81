package io.rafty.vertx.benchmarks.servers;

import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.load.Work;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** A key-value server that runs as a process of its own. */
public sealed interface Product permits Example, Etcd {

  /** The puts go to these keys in turn. */
  List<String> KEYS = IntStream.range(0, 1_000).mapToObj(key -> "bench-" + key).toList();

  String VALUE = "v".repeat(Work.PAYLOAD);

  String name();

  /** The command lines of all servers, which take clients at the ports of the setup. */
  List<List<String>> commands(Setup setup);

  HttpCall put(String key);

  boolean leads(int port) throws IOException;
}
