package io.rafty.vertx.summary;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * The reports that Surefire has written in all modules. {@link EndOfBuild} cannot load further classes of the project,
 * so this one uses nothing but the JDK, and has no nested types.
 *
 * @param since the start of this build: older reports are left from other builds
 */
record TestReports(Path project, Instant since) {

  private static final int MOST_FAILURES = 10;
  private static final int MOST_LINES = 5;

  /** Names what failed, and what was skipped for lack of something. Empty if there is neither. */
  String summary() {
    List<String> failures = new ArrayList<>();
    Map<String, Set<String>> skipped = new TreeMap<>();
    try {
      for (Path report : below(project, 2)) {
        read(report, failures, skipped);
      }
    } catch (IOException | SAXException | ParserConfigurationException e) {
      return "\nThe reports of the tests cannot be read: " + e + "\n";
    }
    return skipped.entrySet().stream()
      .map(each -> "\nSKIPPED in " + String.join(", ", each.getValue()) + ":\n  " + each.getKey() + "\n")
      .collect(Collectors.joining())
      + failures.stream().limit(MOST_FAILURES).collect(Collectors.joining())
      + (failures.size() > MOST_FAILURES ? "\n" + (failures.size() - MOST_FAILURES) + " more tests have failed\n" : "");
  }

  private List<Path> below(Path module, int depth) throws IOException {
    List<Path> reports = new ArrayList<>();
    for (Path file : list(module.resolve("target/surefire-reports"))) {
      if (file.toString().endsWith(".xml") && !Files.getLastModifiedTime(file).toInstant().isBefore(since)) {
        reports.add(file);
      }
    }
    for (Path folder : depth > 0 ? list(module) : List.<Path>of()) {
      if (Files.exists(folder.resolve("pom.xml"))) {
        reports.addAll(below(folder, depth - 1));
      }
    }
    return reports;
  }

  private void read(Path report, List<String> failures, Map<String, Set<String>> skipped)
    throws IOException, SAXException, ParserConfigurationException {
    String text = new String(Files.readAllBytes(report), StandardCharsets.UTF_8);
    if (Stream.of("<failure", "<error", "<skipped").noneMatch(text::contains)) {
      return;
    }
    Element suite = DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder().parse(report.toFile())
      .getDocumentElement();
    for (Element failure : elements(suite, "failure", "error")) {
      failures.add("\nFAILED " + testClass(failure) + "#" + ((Element) failure.getParentNode()).getAttribute("name")
        + ":\n" + excerpt(failure.getTextContent()) + "  all of it: "
        + project.relativize(report).toString().replaceFirst("TEST-([^/\\\\]*)\\.xml$", "$1.txt") + "\n");
    }
    for (Element skip : elements(suite, "skipped")) {
      // Only a failed assumption has a stack trace. The others are meant for another system or version of Java.
      skip.getTextContent().lines().findFirst().map(line -> line.replaceFirst("^\\S+: (Assumption failed: )?", ""))
        .ifPresent(reason -> skipped.computeIfAbsent(reason, key -> new TreeSet<>()).add(testClass(skip)));
    }
  }

  /** The beginning of the message, and the commands that repeat the test. */
  private static String excerpt(String trace) {
    return Stream.concat(trace.lines().takeWhile(line -> !line.startsWith("\tat ")).limit(MOST_LINES),
        trace.lines().filter(line -> line.contains(": ./mvnw ")).limit(2))
      .distinct().map(line -> "  " + line.strip() + "\n").collect(Collectors.joining());
  }

  private static String testClass(Element outcome) {
    return ((Element) outcome.getParentNode()).getAttribute("classname").replaceAll(".*\\.", "");
  }

  private static List<Element> elements(Element suite, String... tags) {
    return Stream.of(tags).flatMap(tag -> {
      NodeList nodes = suite.getElementsByTagName(tag);
      return IntStream.range(0, nodes.getLength()).mapToObj(at -> (Element) nodes.item(at));
    }).toList();
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
      return files.sorted().toList();
    }
  }
}
