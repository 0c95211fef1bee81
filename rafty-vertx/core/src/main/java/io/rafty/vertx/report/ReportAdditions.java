package io.rafty.vertx.report;

import static io.rafty.vertx.report.Fields.flag;
import static io.rafty.vertx.report.Fields.json;
import static io.rafty.vertx.report.Fields.list;
import static io.rafty.vertx.report.Fields.object;
import static io.rafty.vertx.report.Fields.toArray;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * The fields of a running node's report that are not part of {@link MemberReport}, whose released records must not get
 * new components. An empty {@code Optional} means that the member has not sent the field.
 */
public final class ReportAdditions {

  public static final ReportAdditions NONE = new ReportAdditions(new JsonObject());

  private final JsonObject fields;

  private ReportAdditions(JsonObject fields) {
    this.fields = fields;
  }

  /**
   * Creates the additions to this node's own report.
   *
   * @param handlers the busiest handlers, which only the cluster page reads
   */
  public static ReportAdditions of(List<String> successors, boolean justStarted, Optional<JsonObject> handlers) {
    return new ReportAdditions(json("successors", toArray(Optional.of(successors), id -> id),
      "justStarted", justStarted, "handlers", handlers));
  }

  /** Reads the report of any release, and never throws. */
  public static ReportAdditions read(JsonObject report) {
    return new ReportAdditions(report);
  }

  /** The voters that could take over from this leader, the best successor first. */
  public Optional<List<String>> successors() {
    return list(fields, "successors", String.class);
  }

  /** True if the node has run for so short a time that the leader may not have reconnected yet. */
  public Optional<Boolean> justStarted() {
    return flag(fields, "justStarted");
  }

  /** Returns the complete report as the JSON that is sent to other members. */
  public JsonObject addTo(MemberReport report) {
    return report.toJson().mergeIn(json("successors", toArray(successors(), id -> id), "justStarted", justStarted(),
      "handlers", object(fields, "handlers")));
  }
}
