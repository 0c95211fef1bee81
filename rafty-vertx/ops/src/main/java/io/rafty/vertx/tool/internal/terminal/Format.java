package io.rafty.vertx.tool.internal.terminal;

import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The option that chooses between text for people and JSON for programs. */
public final class Format {

  public static final String OPTION = "--json";

  @Option(names = OPTION, description = "print one JSON object, for programs")
  private boolean json;

  public void print(PrintWriter out, JsonObject forPrograms, Consumer<PrintWriter> forPeople) {
    if (json) {
      Reports.print(out, forPrograms);
    } else {
      forPeople.accept(out);
    }
  }

  public boolean json() {
    return json;
  }
}
