package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.mutation.MutatedSources.Edit;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Plants bugs in the exchanges of clients, which the simulator does not run. The named test must notice each. */
class RouteMutationTrial {

  private record Bug(String name, Consumer<Path> test, Edit edit) {
  }

  private static final List<Bug> BUGS = List.of(
    new Bug("An exchange outlives its secret", client(RouteExchangeTest::aRevokedSecretIsOfNoUseInAnOpenExchange),
      new Edit("http/RouteService", " || !sameSecrets.getAsBoolean()", "")),
    new Bug("An exchange outlives its token", client(RouteExchangeTest::aNewTokenCountsForTheNextCommand),
      new Edit("client/Lanes", " && known.token.equals(token)", "")),
    new Bug("State machines share an exchange", client(RouteExchangeTest::everyKindOfRequestAndOutcomeFitsAnExchange),
      new Edit("client/ClientRequest", " && machine.equals(other.machine)", "")),
    new Bug("A lost command counts as not sent",
      client(RouteExchangeTest::aCommandWhoseExchangeBreaksIsUnknownIfItsNextAttemptIsRejected),
      new Edit("transport/exchange/RouteExchange", "caller.lost(why);", "caller.notTaken();")),
    new Bug("An unanswered command counts as not sent",
      client(RouteExchangeTest::aSilentExchangeLeavesItsCommandUnknownAndIsReplaced),
      new Edit("client/HttpTransport", "underWay = seat;\n      sending.run();", "underWay = seat;")),
    new Bug("A silent exchange stays", client(RouteExchangeTest::aSilentExchangeLeavesItsCommandUnknownAndIsReplaced),
      new Edit("client/Lane", " || heard == exchange.heard()", "")),
    new Bug("An exchange holds any number of bytes", client(RouteExchangeTest::aFullExchangeTakesNoMore),
      new Edit("client/Lane", "bytes >= MOST_BYTES", "false")),
    new Bug("A busy exchange never expires",
      server(RouteServiceTest::aLongPollDoesNotProlongWhatTheHandlersHaveAllowed),
      new Edit("http/RouteService", "expired = true;", "")),
    new Bug("A client that does not read is read",
      server(RouteServiceTest::aClientThatDoesNotReadIsNotReadAndItsMemoryIsReleasedWithIt),
      new Edit("transport/exchange/ServerExchange", "client ? UNWRITTEN : limits.bytes()", "Integer.MAX_VALUE")),
    new Bug("Clients use the memory of servers",
      server(RouteServiceTest::evenSmallRequestsAndAnswersCountForTheMemoryOfClients),
      new Edit("transport/exchange/ServerExchange", "unread = client ?", "unread = false ?")));

  private static Consumer<Path> client(Consumer<RouteExchangeTest> story) {
    return folder -> {
      RouteExchangeTest test = new RouteExchangeTest();
      test.start(folder);
      try {
        story.accept(test);
      } finally {
        test.close();
      }
    };
  }

  private static Consumer<Path> server(Consumer<RouteServiceTest> story) {
    return folder -> {
      RouteServiceTest test = new RouteServiceTest();
      test.start(folder);
      try {
        story.accept(test);
      } finally {
        test.close();
      }
    };
  }

  /** The test for one bug, loaded together with the mutated classes. */
  public record Run(int bug, Path folder) implements Runnable {

    @Override
    public void run() {
      BUGS.get(bug).test().accept(folder);
    }
  }

  @TestFactory
  Stream<DynamicTest> everyBugIsNoticed(@TempDir Path folder) {
    return BUGS.stream().map(bug -> DynamicTest.dynamicTest(bug.name(), () -> {
      Runnable test = (Runnable) MutatedLibrary.load(Run.class, List.of(bug.edit()))
        .getConstructor(int.class, Path.class).newInstance(BUGS.indexOf(bug), folder);
      assertThrows(AssertionError.class, test::run);
    }));
  }
}
