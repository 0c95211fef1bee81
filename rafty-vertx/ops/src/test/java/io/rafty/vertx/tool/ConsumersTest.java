package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.StateMachine;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator frees a consumer that is stuck, and deploys in spite of its condition. */
class ConsumersTest {

  record Unused(List<String> lines) {
  }

  record Say(String text) implements Command<Void> {
  }

  @TempDir
  private Path folder;

  @Test
  void aStuckEventIsShownAndSkipped() throws IOException {
    List<String> handled = new CopyOnWriteArrayList<>();
    Service<Unused, String> service = Service.create("speaker", Unused.class, String.class).keepChanges(30)
      .command(Say.class, (state, say, step) -> {
        step.emit(say.text);
        return null;
      })
      .consumer("mail", (text, key) -> text.equals("bad") ? Future.failedFuture("refused")
        : Future.succeededFuture(handled.add(text)));
    try (Servers servers = new Servers(folder, service::newMachine, "a")) {
      servers.startTogether("a");
      servers.rafty("a", "consumers").ends(ExitCode.OK).prints("No consumer has unhandled events.*");
      List.of("bad", "good").forEach(text -> await(service.on(servers.server("a").node()).request(new Say(text))));
      servers.rafty("a", "consumers").ends(ExitCode.OK).prints("CONSUMER .*", "mail +1 +2 +\"bad\"");
      until("the backlog needs attention", () -> servers.rafty("a", "status").out().contains("consumer 'mail'"));
      servers.rafty("a", "status", "--ignore", "quota-full").ends(ExitCode.DEGRADED);
      servers.rafty("a", "status", "--wait", "--ignore", "quota-full,consumer-behind").ends(ExitCode.OK);

      servers.rafty("a", "consumers", "--skip", "mail").fails(ExitCode.USAGE, "mail:17");
      servers.rafty("a", "consumers", "--skip", "mail:2").fails(ExitCode.REFUSED, "is at event 1");
      servers.rafty("a", "consumers", "--skip", "post:1").fails(ExitCode.REFUSED, "no consumer 'post'");
      servers.rafty("a", "consumers", "--skip", "mail:1").ends(ExitCode.OK).prints("Skipped event 1 .*");
      until("the next event is handled", () -> handled.equals(List.of("good")));
      servers.rafty("a", "consumers", "--skip", "mail:1").ends(ExitCode.OK).prints(".* already past event 1.*");
    }
  }

  @Test
  @Tag("full")
  void noCommandIsSentToAnotherKindOfStateMachine() throws IOException {
    List<Buffer> applied = new CopyOnWriteArrayList<>();
    StateMachine machine = (index, command) -> Future.succeededFuture(command).onSuccess(applied::add);
    try (Servers servers = new Servers(folder, () -> machine, "a")) {
      servers.startTogether("a");
      servers.rafty("a", "consumers", "--skip", "mail:1").fails(ExitCode.REFUSED, "Service.create");
      assertEquals(List.of(), applied);
    }
  }
}
