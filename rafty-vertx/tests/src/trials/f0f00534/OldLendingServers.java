package io.rafty.vertx.release;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.release.Lending.Add;
import io.rafty.vertx.release.Lending.Added;
import io.rafty.vertx.release.Lending.Book;
import io.rafty.vertx.release.Lending.Cover;
import io.rafty.vertx.release.Lending.End;
import io.rafty.vertx.release.Lending.Event;
import io.rafty.vertx.release.Lending.Lend;
import io.rafty.vertx.release.Lending.Lent;
import io.rafty.vertx.release.Lending.Returned;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The program that has written the fixtures "service". It uses {@code Service.of}, so it compiles only against f0f00534
 * and earlier releases. The stored addresses are only names, so all four servers run in this process.
 *
 * <p>Arguments: the folder that has the data folders, and the port of server 1. It stops with its standard input.
 */
@SuppressWarnings("deprecation")
public final class OldLendingServers {

  private static final List<String> VOTERS = List.of("localhost:1", "localhost:2", "localhost:3");
  private static final int SERVERS = 4;

  static final class Shelves {
    long loansEver;
    final Map<String, Book> books = new TreeMap<>();
    final Map<Long, String> loans = new TreeMap<>();
    final Map<Cover, Integer> covers = new TreeMap<>();
    final Deque<String> added = new ArrayDeque<>();
  }

  private static final Service<Shelves, Event> SERVICE = Service.of("lending", Shelves.class, Event.class)
    .command(Add.class, (shelves, add, step) -> {
      shelves.books.put(add.book().title(), add.book());
      shelves.covers.merge(add.book().cover(), 1, Integer::sum);
      shelves.added.addFirst(add.book().title());
      step.emit(new Added(add.book().title()));
      return shelves.books.size();
    })
    .command(Lend.class, (shelves, lend, step) -> {
      if (!shelves.books.containsKey(lend.title())) {
        throw new CommandFailedException("NO_BOOK", "there is no book '" + lend.title() + "'");
      }
      long loan = step.newId();
      shelves.loansEver++;
      shelves.loans.put(loan, lend.title());
      step.schedule("loan " + loan, lend.period(), new End(loan, true));
      step.emit(new Lent(loan, lend.title()));
      return loan;
    })
    .command(End.class, (shelves, end, step) -> {
      shelves.loans.remove(end.loan());
      step.cancel("loan " + end.loan());
      step.emit(new Returned(end.loan(), end.expired()));
      return null;
    });

  private OldLendingServers() {
  }

  public static void main(String[] args) throws IOException {
    Vertx vertx = Vertx.vertx();
    try {
      InProcessPeers network = InProcessPeers.create();
      for (int id = 1; id <= SERVERS; id++) {
        RaftOptions options = new RaftOptions().setNodeId(String.valueOf(id)).setHost("127.0.0.1")
          .setPort(id == 1 ? Integer.parseInt(args[1]) : 0).setAddress("localhost:" + id).setZone("zone-" + id)
          .setDataFolder(Path.of(args[0], String.valueOf(id)).toString()).setReadReplica(id > VOTERS.size());
        RaftVerticle server = RaftVerticle.create(options, SERVICE.newMachine()).peers(votersIn(network));
        vertx.deployVerticle(server).await();
        network.register(options.getAddress(), server.node());
      }
      System.in.transferTo(OutputStream.nullOutputStream());
    } finally {
      vertx.close().await();
    }
  }

  private static PeersProvider votersIn(InProcessPeers network) {
    return new PeersProvider() {
      @Override
      public Future<List<String>> addresses() {
        return Future.succeededFuture(VOTERS);
      }

      @Override
      public Peer connect(String address) {
        return network.connect(address);
      }
    };
  }
}
