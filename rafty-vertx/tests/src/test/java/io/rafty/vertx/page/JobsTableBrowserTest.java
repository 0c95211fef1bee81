package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The table of periodic jobs on the cluster page. */
@Tag("full")
class JobsTableBrowserTest {

  private static final Duration DAY = Duration.ofDays(1);
  private static final String TIME = "\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d";

  private final Vertx vertx = Vertx.vertx();
  private RaftVerticle server;
  private Browser browser;

  @TempDir
  private Path folder;

  @BeforeEach
  void open() throws Exception {
    browser = Browser.start(vertx, Browser.program(), Files.createDirectory(folder.resolve("browser")));
    server = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(0)
        .setDataFolder(folder.resolve("data").toString()), SharedStateMachine.create())
      .routes((router, node) -> ClusterPage.create(vertx, node).mount(router, "/cluster"));
    await(vertx.deployVerticle(server));
    browser.open("http://127.0.0.1:" + server.actualPort() + "/cluster/");
  }

  @AfterEach
  void close() {
    if (browser != null) {
      browser.close();
    }
    await(vertx.close());
  }

  /** Waits for a row whose visible cells match these patterns. */
  private void awaitRow(int row, String... cells) {
    browser.until("new RegExp(" + Browser.quoted("^" + String.join(";", cells) + "$") + ").test([...document"
      + ".querySelectorAll('#job-rows tr')[" + row + "].children].filter(cell => cell.checkVisibility())"
      + ".map(cell => cell.textContent).join(';'))");
  }

  @Test
  void theTableFollowsTheJobsAndShowsNamesAsText() throws IOException {
    browser.until("document.querySelector('#headline').innerText.startsWith('Works')");
    assertEquals(false, browser.evaluate("document.querySelector('#jobs').checkVisibility()"));

    RaftSharedData shared = RaftSharedData.create(vertx, server.node());
    shared.every("<img src=x>\n" + "long".repeat(50), DAY, run -> Future.failedFuture("failed"));
    shared.every("cleaning", DAY, run -> Future.succeededFuture());
    shared.every("report", after -> Optional.of(List.<Instant>of().get(0)), run -> Future.succeededFuture());
    awaitRow(0, "<img src=x>\\\\u000a(long)+", "waiting", "failed", TIME + " on a", TIME);
    awaitRow(1, "cleaning", "waiting", "succeeded", TIME + " on a", TIME);
    awaitRow(2, "report", "waiting, schedule failing", "–", "–", "–");
    browser.pictures("jobs", "light", "phone");

    browser.look(360, 800, false);
    answer(() -> shared.job("cleaning").pause());
    awaitRow(1, "cleaning", "paused", "succeeded", TIME + " on a", "–");

    await(vertx.undeploy(server.deploymentID()));
    browser.until("document.querySelector('#jobs-note').innerText.includes('out of date')");
    assertEquals(List.of(), browser.errors());
  }

  @Test
  void aLongTableIsCutOffAfterThePausedAndFailingJobs() {
    RaftSharedData shared = RaftSharedData.create(vertx, server.node());
    for (int i = 100; i <= 200; i++) {
      shared.every("job-" + i, after -> Optional.empty(), run -> Future.succeededFuture());
    }
    answer(() -> shared.job("job-200").pause());

    awaitRow(0, "job-200", "paused", "–", "–", "–");
    assertEquals(100, browser.evaluate("document.querySelectorAll('#job-rows tr').length"));
    browser.until("document.querySelector('#jobs-note').innerText.startsWith('100 of 101 jobs')");
  }
}
