package io.rafty.vertx.tool.internal.terminal;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.FileReport;
import io.rafty.vertx.internal.storage.Finding;
import io.rafty.vertx.internal.storage.Finding.Severity;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Prints what was found in a data folder, for people or for programs. */
public final class Reports {

  private Reports() {
  }

  public static ExitCode exitCode(Severity worst) {
    return switch (worst) {
      case NOTE -> ExitCode.OK;
      case REPAIRABLE -> ExitCode.REPAIRABLE;
      case DAMAGE -> ExitCode.DAMAGED;
    };
  }

  private static String verdict(Severity worst) {
    return switch (worst) {
      case NOTE -> "sound";
      case REPAIRABLE -> "repairable";
      case DAMAGE -> "damaged";
    };
  }

  public static void print(PrintWriter out, String folder, FolderReport report) {
    HardState hard = report.hardState();
    out.println(folder + ": " + (hard.fresh() ? "a server of no cluster"
      : "server '" + hard.server().name() + "' of cluster " + hard.clusterId()));
    out.println("  term      " + hard.term() + (hard.votedFor().equals(ServerId.NONE) ? ", no vote"
      : ", voted for '" + hard.votedFor().name() + "'"));
    if (!report.configuration().equals(Configuration.NONE)) {
      out.println("  members   " + members(report.configuration()));
    }
    report.snapshot().ifPresent(meta -> out.println("  snapshot  of entry " + meta.lastIncludedIndex() + ", term "
      + meta.lastIncludedTerm()));
    out.println("  log       " + log(report));
    out.println();
    files(out, report.files());
    report.findings().forEach(finding -> print(out, finding));
    out.println();
    out.println(switch (report.worst()) {
      case NOTE -> "No damage found.";
      case REPAIRABLE -> "Repairable: the next start of the server repairs it, and no durable data is lost.";
      case DAMAGE -> "Damaged: the server will not start.";
    });
  }

  public static void print(PrintWriter out, JsonObject json) {
    json.encodePrettily().lines().forEach(out::println);
  }

  public static String members(Configuration configuration) {
    return configuration.everybody().stream().map(Reports::member).collect(Collectors.joining(", "));
  }

  public static String member(Member member) {
    return member.id() + " (" + member.address() + (member.role().votes() ? ")" : ", " + member.role() + ")");
  }

  private static String log(FolderReport report) {
    if (report.lastIndex() == 0) {
      return "no entries";
    }
    return (report.lastIndex() == report.baseIndex() ? "no entries after the snapshot"
      : "entries " + (report.baseIndex() + 1) + " to " + report.lastIndex()) + ", the last one of term "
      + report.lastTerm();
  }

  private static void files(PrintWriter out, List<FileReport> files) {
    int width = files.stream().mapToInt(file -> file.name().length()).max().orElse(0);
    for (FileReport file : files) {
      out.println("  " + file.name() + " ".repeat(width - file.name().length()) + String.format(Locale.ROOT,
        "  %10s  ", Sizes.of(file.bytes())) + content(file));
    }
  }

  private static String content(FileReport file) {
    if (file.lastIndex() == 0) {
      return file.kind();
    }
    String terms = file.firstTerm() == file.lastTerm() ? "term " + file.lastTerm()
      : "terms " + file.firstTerm() + " to " + file.lastTerm();
    if (file.entries() == 0) {
      return "state after entry " + file.lastIndex() + ", " + terms;
    }
    String count = file.entries() == file.lastIndex() - file.firstIndex() + 1 ? ""
      : ", " + file.entries() + " complete";
    return "entries " + file.firstIndex() + " to " + file.lastIndex() + count + ", " + terms;
  }

  public static void print(PrintWriter out, Finding finding) {
    out.println();
    out.println((switch (finding.severity()) {
      case NOTE -> "NOTE    ";
      case REPAIRABLE -> "REPAIR  ";
      case DAMAGE -> "DAMAGE  ";
    }) + finding.file() + ", offset " + finding.offset());
    out.println("  what    " + finding.what());
    out.println("  lost    " + finding.lost());
    out.println("  to do   " + finding.remedy());
  }

  public static JsonObject json(String folder, boolean inUse, FolderReport report) {
    HardState hard = report.hardState();
    JsonArray files = new JsonArray();
    report.files().forEach(file -> files.add(new JsonObject().put("name", file.name()).put("kind", file.kind())
      .put("bytes", file.bytes()).put("entries", file.entries()).put("firstIndex", file.firstIndex())
      .put("lastIndex", file.lastIndex()).put("firstTerm", file.firstTerm()).put("lastTerm", file.lastTerm())));
    JsonArray findings = new JsonArray();
    report.findings().forEach(finding -> findings.add(new JsonObject().put("severity", finding.severity().name())
      .put("file", finding.file()).put("offset", finding.offset()).put("what", finding.what())
      .put("lost", finding.lost()).put("remedy", finding.remedy())));
    JsonObject json = new JsonObject().put("folder", folder).put("verdict", verdict(report.worst()))
      .put("inUse", inUse).put("nodeId", hard.server().name()).put("clusterId", hard.clusterId())
      .put("term", hard.term()).put("votedFor", hard.votedFor().name()).put("baseIndex", report.baseIndex())
      .put("lastIndex", report.lastIndex()).put("lastTerm", report.lastTerm())
      .put("configuration", report.configuration().toJson());
    report.snapshot().map(SnapshotMeta::lastIncludedIndex).ifPresent(index -> json.put("snapshotIndex", index));
    return json.put("files", files).put("findings", findings);
  }
}
