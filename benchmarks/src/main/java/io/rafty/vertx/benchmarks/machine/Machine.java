package io.rafty.vertx.benchmarks.machine;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where, when and with what a run measures. It is recorded before the run, so that later changes, of the sources for
 * instance, do not affect it.
 *
 * @param date      today
 * @param commit    of the sources, with a mark if they were changed since
 * @param hardware  processor, cores and memory
 * @param software  system, file system and JDK
 * @param arguments of the command line
 */
public record Machine(String date, String commit, String hardware, String software, String arguments) {

  private static final String UNKNOWN = "unknown";
  private static final int PATIENCE_SECONDS = 10;
  private static final OperatingSystemMXBean SYSTEM =
    (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  /** Records the current state; warns on standard error if the files are in memory. */
  public static Machine look(List<String> arguments) throws IOException {
    try (Scratch scratch = Scratch.create()) {
      String fileSystem = scratch.fileSystem();
      String warning = Scratch.warning(fileSystem);
      if (!warning.isEmpty()) {
        System.err.println("warning: " + warning);
      }
      return new Machine(LocalDate.now().toString(), described(),
        processor() + ", " + SYSTEM.getAvailableProcessors() + " cores, "
          + Math.round(SYSTEM.getTotalMemorySize() / (double) (1 << 30)) + " GiB of memory",
        SYSTEM.getName() + " " + SYSTEM.getVersion() + ", files on " + fileSystem + ", JDK " + Runtime.version(),
        arguments.stream().filter(each -> !each.startsWith("out=")).collect(Collectors.joining(" ")));
    }
  }

  public String text() {
    return "Measured on " + date + " at commit " + commit + " by `" + arguments + "`: " + hardware + ", "
      + software + ".";
  }

  private static String described() {
    try {
      Process process = new ProcessBuilder("git", "describe", "--always", "--dirty", "--abbrev=7")
        .redirectError(ProcessBuilder.Redirect.DISCARD).start();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      boolean well = process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
      return well && !said.isEmpty() ? said : UNKNOWN;
    } catch (IOException e) {
      return UNKNOWN;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return UNKNOWN;
    }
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
