package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.Postmortem;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/** A headless Chromium with one page, driven by the DevTools protocol. Closing it ends all of its processes. */
final class Browser implements AutoCloseable {

  private static final long LOOK_MILLIS = 50;
  private static final int MAX_MESSAGE = 64 << 20;
  private static final List<String> PROGRAMS = List.of("chromium", "chromium-browser", "google-chrome");

  private final Vertx vertx;
  private final Process process;
  /** A field, since an unreferenced client is closed with all its connections. */
  private final WebSocketClient client;

  private final WebSocket socket;
  private final Map<Long, Promise<JsonObject>> calls = new ConcurrentHashMap<>();
  private final AtomicLong lastCall = new AtomicLong();
  private final List<String> errors = new CopyOnWriteArrayList<>();
  private String session = "";

  private Browser(Vertx vertx, Process process, WebSocketClient client, WebSocket socket) {
    this.vertx = vertx;
    this.client = client;
    this.process = process;
    this.socket = socket;
  }

  /**
   * Finds Chromium, at system property {@code rafty.chromium} or else on the path. Without it the test is skipped,
   * unless that property is {@code required} or names a file that is no program.
   */
  static Path program() {
    String wanted = System.getProperty("rafty.chromium", "");
    boolean required = wanted.equals("required");
    Stream<Path> places = !wanted.isEmpty() && !required ? Stream.of(Path.of(wanted))
      : Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .flatMap(folder -> PROGRAMS.stream().map(name -> Path.of(folder, name)));
    Optional<Path> found = places.filter(Files::isExecutable).findFirst();
    String missing = wanted.isEmpty() || required
      ? "none of " + String.join(", ", PROGRAMS) + " is on the path: install one (on Debian: apt-get install chromium),"
        + " or say where it is with -Drafty.chromium=PATH" : "-Drafty.chromium: there is no program at " + wanted;
    Assertions.assertTrue(found.isPresent() || wanted.isEmpty(), missing);
    Assumptions.assumeTrue(found.isPresent(), missing);
    return found.get();
  }

  static Browser start(Vertx vertx, Path program, Path folder) throws Exception {
    List<String> command = new ArrayList<>(List.of(program.toString(), "--headless=new", "--remote-debugging-port=0",
      "--user-data-dir=" + folder, "--no-first-run", "--disable-gpu", "--disable-extensions", "--disable-sync",
      "--disable-background-networking", "--disable-component-update", "--disable-dev-shm-usage", "--hide-scrollbars",
      "--force-prefers-reduced-motion"));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox");
    }
    command.add("about:blank");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
      .redirectOutput(folder.resolve("output.txt").toFile());
    builder.environment().put("TMPDIR", folder.toString());
    Process process = builder.start();
    try {
      List<String> endpoint = awaitEndpoint(vertx, process, folder);
      WebSocketClient client = vertx.createWebSocketClient(new WebSocketClientOptions().setMaxFrameSize(MAX_MESSAGE)
        .setMaxMessageSize(MAX_MESSAGE));
      Browser browser = new Browser(vertx, process, client,
        await(client.connect(Integer.parseInt(endpoint.get(0)), "127.0.0.1", endpoint.get(1))));
      browser.attach();
      Postmortem.of("the page", () -> browser.evaluate("document.body.innerText"));
      return browser;
    } catch (RuntimeException | Error e) {
      end(process);
      throw e;
    }
  }

  /** The port and the path of the protocol, which Chromium writes to a file once it listens. */
  private static List<String> awaitEndpoint(Vertx vertx, Process process, Path folder) {
    Promise<List<String>> written = Promise.promise();
    Path file = folder.resolve("DevToolsActivePort");
    long timer = vertx.setPeriodic(10, tick -> {
      try {
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
        if (lines.size() == 2) {
          written.tryComplete(lines);
        } else if (!process.isAlive()) {
          written.tryFail(Files.readString(folder.resolve("output.txt")));
        }
      } catch (IOException e) {
        written.tryFail(e);
      }
    });
    try {
      return await(written.future());
    } finally {
      vertx.cancelTimer(timer);
    }
  }

  private void attach() {
    socket.textMessageHandler(text -> {
      JsonObject message = new JsonObject(text);
      if (message.containsKey("id")) {
        Promise<JsonObject> call = calls.remove(message.getLong("id"));
        if (message.containsKey("error")) {
          call.fail(message.encode());
        } else {
          call.complete(message.getJsonObject("result"));
        }
      } else if (message.getString("method").equals("Runtime.exceptionThrown")
        || text.contains("Content Security Policy")) {
        errors.add(text);
      }
    });
    socket.closeHandler(closed -> calls.values().forEach(call -> call.tryFail("the browser is gone")));
    String target = call("Target.createTarget", new JsonObject().put("url", "about:blank")).getString("targetId");
    session = call("Target.attachToTarget", new JsonObject().put("targetId", target).put("flatten", true))
      .getString("sessionId");
    call("Page.enable", new JsonObject());
    call("Runtime.enable", new JsonObject());
    call("Log.enable", new JsonObject());
  }

  private JsonObject call(String method, JsonObject params) {
    return await(ask(new JsonObject().put("method", method).put("params", params)));
  }

  private Future<JsonObject> ask(JsonObject message) {
    long id = lastCall.incrementAndGet();
    Promise<JsonObject> answer = Promise.promise();
    calls.put(id, answer);
    message.put("id", id);
    socket.writeTextMessage((session.isEmpty() ? message : message.put("sessionId", session)).encode());
    return answer.future();
  }

  /** Opens an address, and waits until the page is loaded. */
  void open(String url) {
    call("Page.navigate", new JsonObject().put("url", url));
    until("location.href.startsWith(" + quoted(url) + ") && document.readyState === 'complete'");
  }

  /** Evaluates a JavaScript expression on the page, and waits for its result if it is a promise. */
  Object evaluate(String expression) {
    JsonObject answer = await(ask(question(expression)));
    if (answer.containsKey("exceptionDetails")) {
      throw new AssertionError(expression + ": " + answer.encode());
    }
    return answer.getJsonObject("result").getValue("value");
  }

  private static JsonObject question(String expression) {
    return new JsonObject().put("method", "Runtime.evaluate").put("params", new JsonObject()
      .put("expression", expression).put("returnByValue", true).put("awaitPromise", true));
  }

  /** Waits until an expression is true, even if the page is reloaded meanwhile. */
  void until(String expression) {
    Promise<Void> reached = Promise.promise();
    long timer = vertx.setPeriodic(LOOK_MILLIS, tick -> ask(question("(() => { try { return Boolean(" + expression
      + "); } catch (early) { return false; } })()")).onSuccess(answer -> {
        if (Boolean.TRUE.equals(answer.getJsonObject("result").getValue("value"))) {
          reached.tryComplete();
        }
      }));
    try {
      await(reached.future());
    } finally {
      vertx.cancelTimer(timer);
    }
  }

  String text(String selector) {
    return String.valueOf(evaluate("document.querySelector(" + quoted(selector) + ").innerText"));
  }

  /** Presses and releases a key. */
  void press(String key, int code) {
    JsonObject event = new JsonObject().put("key", key).put("code", key).put("windowsVirtualKeyCode", code);
    JsonObject down = event.copy().put("type", "keyDown");
    call("Input.dispatchKeyEvent", key.equals("Enter") ? down.put("text", "\r") : down);
    call("Input.dispatchKeyEvent", event.put("type", "keyUp"));
  }

  /** Clicks in the middle of an element. An element that covers it gets the click instead. */
  void click(String selector) {
    until("document.querySelector(" + quoted(selector) + ").checkVisibility()");
    JsonObject middle = new JsonObject((String) evaluate("(() => { const element = document.querySelector("
      + quoted(selector) + "); element.scrollIntoView({block: 'center'}); const box = element.getBoundingClientRect();"
      + " return JSON.stringify({x: box.x + box.width / 2, y: box.y + box.height / 2}); })()"));
    for (String type : List.of("mousePressed", "mouseReleased")) {
      call("Input.dispatchMouseEvent", middle.copy().put("type", type).put("button", "left").put("clickCount", 1));
    }
  }

  /** Clicks into a field and writes into it. */
  void write(String selector, String text) {
    click(selector);
    call("Input.insertText", new JsonObject().put("text", text));
  }

  /** Sets the size of the window and its colour scheme. */
  void look(int width, int height, boolean dark) {
    call("Emulation.setDeviceMetricsOverride", new JsonObject().put("width", width).put("height", height)
      .put("deviceScaleFactor", 1).put("mobile", width < 600));
    call("Emulation.setEmulatedMedia", new JsonObject().put("features", List.of(
      new JsonObject().put("name", "prefers-color-scheme").put("value", dark ? "dark" : "light"),
      new JsonObject().put("name", "prefers-reduced-motion").put("value", "reduce"))));
  }

  /**
   * Checks that the page fits into all sizes of windows, and takes the pictures that the manual needs if system
   * property {@code rafty.pictures} names a folder.
   */
  void pictures(String name, String... wanted) throws IOException {
    for (Map.Entry<String, Integer> look : Map.of("light", 1180, "dark", 1180, "phone", 360).entrySet()) {
      look(look.getValue(), 800, look.getKey().equals("dark"));
      Assertions.assertEquals(true, evaluate("document.documentElement.scrollWidth <= innerWidth"), look.getKey());
      if (System.getProperty("rafty.pictures") != null && List.of(wanted).contains(look.getKey())) {
        Files.write(Path.of(System.getProperty("rafty.pictures"), name + "-" + look.getKey() + ".png"), picture());
      }
    }
    look(1280, 900, false);
  }

  /** The whole page as a PNG. */
  private byte[] picture() {
    evaluate("scrollTo(0, 0)");
    return Base64.getDecoder().decode(call("Page.captureScreenshot",
      new JsonObject().put("format", "png").put("captureBeyondViewport", true)).getString("data"));
  }

  /** Exceptions of the page's scripts, and violations of its security policy. */
  List<String> errors() {
    return List.copyOf(errors);
  }

  static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }

  @Override
  public void close() {
    client.close();
    end(process);
  }

  /** Ends a process and those that it has started. */
  private static void end(Process process) {
    List<ProcessHandle> all = Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    all.forEach(each -> each.onExit().join());
  }
}
