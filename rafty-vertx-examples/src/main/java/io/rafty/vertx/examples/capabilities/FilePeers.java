package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.input.Settings;
import io.rafty.vertx.input.WrittenText;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;

/** Finds servers in a file with an address in each line, which may change at any time. */
// tag::provider[]
final class FilePeers implements PeersProvider {

  private final Vertx vertx;
  private final HttpPeers http;
  private final String path;

  FilePeers(Vertx vertx, RaftOptions options, String path) {
    this.vertx = vertx;
    this.http = HttpPeers.create(vertx, options);
    this.path = path;
  }

  @Override
  public Future<List<String>> addresses() {
    return vertx.fileSystem().readFile(path)
      .map(file -> Settings.list(WrittenText.ofFile(path, file.getBytes())))
      .compose(lines -> lines.isEmpty()
        ? Future.failedFuture(path + " names no server") // an empty list would mean "found a new cluster"
        : Future.succeededFuture(lines));
  }

  @Override
  public Peer connect(String address) {
    return http.connect(address);
  }
}
// end::provider[]
