package io.rafty.vertx.benchmarks.machine;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where, when and with what a run measures.
 *
 * @param date      today
 * @param hardware  processor, cores and memory
 * @param software  system, file system and JDK
 * @param arguments of the command line
 */
public record Machine(String date, String hardware, String software, String arguments) {

  private static final OperatingSystemMXBean SYSTEM =
    (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  private static final String MEMORY = " GiB of memory";

  /** Records the current state; warns on standard error if the files are in memory. */
  public static Machine look(List<String> arguments) throws IOException {
    try (Scratch scratch = Scratch.create()) {
      String fileSystem = scratch.fileSystem();
      String warning = Scratch.warning(fileSystem);
      if (!warning.isEmpty()) {
        System.err.println("warning: " + warning);
      }
      return new Machine(LocalDate.now(ZoneOffset.UTC).toString(),
        processor() + ", " + SYSTEM.getAvailableProcessors() + " cores, "
          + Math.round(SYSTEM.getTotalMemorySize() / (double) (1 << 30)) + MEMORY,
        SYSTEM.getName() + " " + SYSTEM.getVersion() + ", files on " + fileSystem + ", JDK " + Runtime.version(),
        withoutFolders(arguments));
    }
  }

  /** The command is published, and its folders mean nothing on another machine. */
  static String withoutFolders(List<String> arguments) {
    return arguments.stream().filter(each -> !each.startsWith("out="))
      .map(each -> each.replaceFirst("^(baseline|java-home)=.+", "$1=FOLDER")).collect(Collectors.joining(" "));
  }

  /** The same for all runs on one machine, so that a report has it once. */
  public String text() {
    return hardware + ", " + software + ".";
  }

  /** Whether a note of a run is the {@link #text} of a machine. */
  public static boolean isDescription(String note) {
    return note.contains(MEMORY);
  }

  public String command() {
    return "`" + arguments + "` on " + date + ".";
  }

  private static String processor() throws IOException {
    Path info = Path.of("/proc/cpuinfo");
    if (!Files.exists(info)) {
      return SYSTEM.getArch();
    }
    try (Stream<String> lines = Files.lines(info)) {
      return lines.filter(line -> line.startsWith("model name")).map(line -> line.substring(line.indexOf(':') + 2))
        .findFirst().orElse(SYSTEM.getArch());
    }
  }
}
