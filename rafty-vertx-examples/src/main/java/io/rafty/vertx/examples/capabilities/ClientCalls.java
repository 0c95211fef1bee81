package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.Codec;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.util.List;
import java.util.function.LongFunction;

/** The calls of an application outside the cluster. */
final class ClientCalls {

  private ClientCalls() {
  }

  static RaftClient create(Vertx vertx, String... servers) {
    // tag::create[]
    RaftClient client = RaftClient.create(vertx, new RaftClientOptions()
      .setServers(List.of(servers))); // "localhost:8081", "localhost:8082", "localhost:8083"
    // end::create[]
    return client;
  }

  static List<Future<Buffer>> calls(RaftClient client, Buffer command, Buffer query) {
    // tag::calls[]
    Future<Buffer> result = client.request(command);            // applied once, even if the client retries
    Future<Buffer> latest = client.read(query);                 // linearizable; tries the leader first
    Future<Buffer> recent = client.readStale(query, 5000);      // at most 5 s old; spread over the followers
    Future<Buffer> anyAge = client.readLocal(query);            // of any age; spread over the followers
    Future<Buffer> quick = client.within(500).request(command); // with a timeout of 500 ms
    // end::calls[]
    return List.of(result, latest, recent, anyAge, quick);
  }

  // tag::key[]
  static Future<Buffer> afterCrash(RaftClient client, String key, Buffer command, LongFunction<Future<Void>> store) {
    return client.lastApplied()
      .compose(since -> store.apply(since)                        // save the index with the key and the command
        .compose(stored -> client.request(key, since, command))); // after a restart, repeat only this call
  }
  // end::key[]

  static Future<Void> renew(Vertx vertx, RaftClient client, String folder) {
    ClientSSLOptions tls = new ClientSSLOptions()
      .setKeyCertOptions(new PemKeyCertOptions().setKeyPath(folder + "/key.pem").setCertPath(folder + "/cert.pem"))
      .setTrustOptions(new PemTrustOptions().addCertPath(folder + "/ca.pem"));
    return vertx.fileSystem().readFile(folder + "/token")
      .compose(token -> client.updateBearerToken(token.toString().strip()))
      .compose(sent -> client.updateSSLOptions(tls));
  }

  static Future<String> typed(RaftClient client) {
    // tag::typed[]
    Future<String> result = client.typed(Codec.text(), Codec.text()).request("ann");
    // end::typed[]
    return result;
  }
}
