package io.rafty.vertx.tool;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.RaftyVersion;
import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.input.WrittenText;
import io.rafty.vertx.internal.util.ShellWord;
import io.rafty.vertx.tool.internal.backup.BackupCommand;
import io.rafty.vertx.tool.internal.backup.DumpCommand;
import io.rafty.vertx.tool.internal.backup.RestoreCommand;
import io.rafty.vertx.tool.internal.folder.LogCommand;
import io.rafty.vertx.tool.internal.folder.MigrateCommand;
import io.rafty.vertx.tool.internal.folder.VerifyCommand;
import io.rafty.vertx.tool.internal.recovery.RecoverCommand;
import io.rafty.vertx.tool.internal.remote.AddCommand;
import io.rafty.vertx.tool.internal.remote.ConsumersCommand;
import io.rafty.vertx.tool.internal.remote.Deadline;
import io.rafty.vertx.tool.internal.remote.JobsCommand;
import io.rafty.vertx.tool.internal.remote.LeadCommand;
import io.rafty.vertx.tool.internal.remote.MembersCommand;
import io.rafty.vertx.tool.internal.remote.RemoveCommand;
import io.rafty.vertx.tool.internal.remote.RepairCommand;
import io.rafty.vertx.tool.internal.remote.ServerOptions;
import io.rafty.vertx.tool.internal.remote.SkipCommand;
import io.rafty.vertx.tool.internal.remote.SnapshotCommand;
import io.rafty.vertx.tool.internal.remote.StatusCommand;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.Reports;
import io.rafty.vertx.tool.internal.terminal.Spool;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The program that {@code bin/rafty} starts. {@code rafty --help} lists its commands and exit codes.
 *
 * <p>Results go to standard output, errors and progress to standard error.
 */
public final class Rafty {

  private Rafty() {
  }

  /** Runs the program, and ends the process with its exit code. */
  public static void main(String[] args) {
    avoidUnsafe();
    // a command that waits must find a server that has moved; the JVM would keep its answers for up to 30 seconds
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    System.exit(run(ToolContext.real(), args));
  }

  /** The JVM prints warnings when Netty uses sun.misc.Unsafe. */
  static void avoidUnsafe() {
    System.setProperty("io.netty.noUnsafe", "true");
  }

  static int run(ToolContext real, String... args) {
    ToolContext context = real.printable();
    try {
      WrittenText.checkArguments(List.of(args));
    } catch (IllegalArgumentException e) {
      return complain(context, false, new ToolException(ExitCode.USAGE, String.valueOf(e.getMessage())));
    }
    CommandLine line = new CommandLine(new Top());
    List<String> words = commandFirst(args);
    commands(context, words.isEmpty() ? "" : words.get(0)).forEach(line::addSubcommand);
    describe(line);
    line.getSubcommands().values().forEach(Rafty::describe);
    // after 'backup -', standard output carries nothing but the backup
    boolean json = List.of(args).contains(Format.OPTION) && !List.of(args).containsAll(List.of("backup", "-"));
    int code = line.setOut(real.out()).setErr(real.err()).setExpandAtFiles(false).setInterpolateVariables(false)
      .registerConverter(Duration.class, Deadline::parse)
      .setDefaultValueProvider(option -> ServerOptions.fromEnvironment(option, context.variables(), words).orElse(null))
      .setParameterExceptionHandler((mistake, all) -> complain(context, json, explain(mistake)))
      .setExecutionExceptionHandler((failure, command, parsed) -> complain(context, json, explain(context, failure)))
      .execute(words.toArray(String[]::new));
    // without a message, because 'rafty members | head -1' ends here too
    return real.out().checkError() && code == 0 ? ExitCode.IO_ERROR.number() : code;
  }

  /** Only the command of this name if that is enough: reading the options of all would slow down the start. */
  private static List<?> commands(ToolContext context, String name) {
    List<?> all = List.of(new StatusCommand(context), new MembersCommand(context), new AddCommand(context),
      new RemoveCommand(context), new LeadCommand(context), new SnapshotCommand(context), new SkipCommand(context),
      new ConsumersCommand(context), new JobsCommand(context), new RepairCommand(context), new BackupCommand(context),
      new RestoreCommand(context), new DumpCommand(context), new VerifyCommand(context), new LogCommand(context),
      new RecoverCommand(context), new MigrateCommand(context), new CompletionCommand());
    List<?> named = all.stream().filter(command -> !(command instanceof CompletionCommand)
      && command.getClass().getAnnotation(Command.class).name().equals(name)).toList();
    return named.isEmpty() ? all : named;
  }

  /** Allows {@code rafty help add}, and options before the command, as in {@code alias prod='rafty -s host1:8080'}. */
  private static List<String> commandFirst(String[] args) {
    List<String> words = new ArrayList<>(List.of(args));
    int at = 0;
    while (at < args.length && (args[at].startsWith("-") || args[at].equals("help"))) {
      words.set(at, args[at].equals("help") ? "--help" : args[at]);
      OptionSpec option = CommandSpec.forAnnotatedObject(new ServerOptions()).optionsMap().get(args[at]);
      at += 1 + (option == null ? 0 : option.arity().min());
    }
    if (at < args.length) {
      words.add(0, words.remove(at));
    }
    return words;
  }

  /** The exit codes that the help of a command lists. */
  private static Set<ExitCode> exitCodes(String command) {
    Set<ExitCode> codes = EnumSet.of(ExitCode.OK, ExitCode.USAGE, ExitCode.NO_INPUT, ExitCode.FAILED,
      ExitCode.IO_ERROR);
    codes.addAll(switch (command) {
      case "status" -> List.of(ExitCode.DEGRADED, ExitCode.STOPPED, ExitCode.UNAVAILABLE, ExitCode.DENIED);
      case "repair", "jobs" ->
        List.of(ExitCode.REFUSED, ExitCode.UNKNOWN_OUTCOME, ExitCode.UNAVAILABLE, ExitCode.DENIED);
      case "dump" -> List.of(ExitCode.DAMAGED, ExitCode.UNAVAILABLE, ExitCode.CANNOT_CREATE, ExitCode.DENIED);
      case "verify" -> List.of(ExitCode.REPAIRABLE, ExitCode.DAMAGED, ExitCode.CANNOT_CREATE, ExitCode.IN_USE);
      default -> List.of(ExitCode.values());
    });
    return codes;
  }

  private static void describe(CommandLine line) {
    Map<String, String> codes = new LinkedHashMap<>();
    for (ExitCode code : exitCodes(line.getCommandName())) {
      codes.merge(" " + code.number(), code.meaningIn(line.getCommandName()), (first, second) -> first + "%n" + second);
    }
    line.getCommandSpec().exitCodeOnExecutionException(ExitCode.FAILED.number()).usageMessage().width(100)
      .longOptionsMaxWidth(26).abbreviateSynopsis(true).sortOptions(false).optionListHeading("%nOptions:%n")
      .commandListHeading("%nCommands:%n").exitCodeListHeading("%nExit codes:%n").exitCodeList(codes);
  }

  private static ToolException explain(ParameterException mistake) {
    CommandLine command = mistake.getCommandLine();
    // only a capitalized word loses its capital, and not the name of a variable
    String what = Pattern.compile("^\\p{Lu}(?!\\p{Lu})").matcher(mistake.getMessage())
      .replaceFirst(capital -> capital.group().toLowerCase(Locale.ROOT));
    String next = "see '" + command.getCommandSpec().qualifiedName() + " --help'";
    if (mistake instanceof UnmatchedArgumentException unknown && !unknown.getUnmatched().isEmpty()) {
      // without the value, which may be a secret
      String word = unknown.getUnmatched().get(0).replaceFirst("=.*", "");
      what = (word.startsWith("-") ? "unknown option '" : command.getParent() == null ? "unknown command '"
        : "unexpected argument '") + word + "'";
      if (PeerAddress.of(word.replaceFirst("^https?://|,.*", "")).isPresent()) {
        next = "to name a server, write --servers " + ShellWord.of(word);
      } else if (!unknown.getSuggestions().isEmpty()) {
        next = "try " + String.join(" or ", unknown.getSuggestions()) + ", or " + next;
      }
    }
    return new ToolException(ExitCode.USAGE, what + "; " + next);
  }

  private static ToolException explain(ToolContext context, Exception failure) {
    if (failure instanceof ToolException expected) {
      return expected;
    } else if (failure instanceof CorruptLogException) {
      return new ToolException(ExitCode.DAMAGED, failure.getMessage());
    } else if (failure instanceof UnknownFormatException) {
      return new ToolException(ExitCode.NO_INPUT, failure.getMessage());
    } else if (failure instanceof LogUnavailableException) {
      return new ToolException(ExitCode.IN_USE, failure.getMessage());
    } else if (failure instanceof NoSuchFileException gone) {
      return new ToolException(ExitCode.IN_USE, gone.getFile() + " disappeared while it was read: a server uses"
        + " the folder. Try again, or stop the server first");
    } else if (failure instanceof AccessDeniedException denied) {
      return new ToolException(ExitCode.IO_ERROR, "no permission for " + denied.getFile() + ": run this as its owner");
    } else if (failure instanceof IOException || failure instanceof UncheckedIOException) {
      return new ToolException(ExitCode.IO_ERROR, "reading or writing failed ("
        + Objects.requireNonNullElse(failure.getMessage(), failure) + "): check the disk or pipe, and try again");
    }
    failure.printStackTrace(context.err());
    return new ToolException(ExitCode.FAILED, "a bug in this program, see above: " + failure);
  }

  private static int complain(ToolContext context, boolean json, ToolException failure) {
    context.err().println("rafty: " + Spool.named(String.valueOf(failure.getMessage())));
    if (json) {
      Reports.print(context.out(), failure.toJson());
    }
    return failure.code().number();
  }

  @Command(name = "rafty", description = "Shows, changes, backs up and recovers clusters of rafty-vertx servers.",
    synopsisSubcommandLabel = "COMMAND", footerHeading = "%n",
    footer = "Begin with 'rafty status --servers HOST:PORT'. 'rafty COMMAND --help' describes a command.")
  private static final class Top implements Runnable {

    @Spec
    private CommandSpec spec;

    @Option(names = {"-h", "--help"}, usageHelp = true, scope = ScopeType.INHERIT, description = "show this help")
    private boolean help;

    @Option(names = {"-V", "--version"}, description = "show the version of this program")
    private boolean version;

    @Mixin
    private Format format = new Format();

    @Override
    public void run() {
      if (!version) {
        throw new ParameterException(spec.commandLine(), "name a command, as in 'rafty status'");
      }
      format.print(spec.commandLine().getOut(), new JsonObject().put("version", RaftyVersion.current()),
        out -> out.println("rafty " + RaftyVersion.current()));
    }
  }
}
