package io.rafty.vertx;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rules for all sources of the project. Each rule returns its violations, as {@code path:line: what}. */
final class TidyRules {

  static final int MAX_METHOD_LINES = 60;
  static final int MAX_COLUMNS = 120;

  private static final Pattern WAITING = Pattern.compile(
    "\\bThread\\s*\\.\\s*sleep\\b|\\bTimeUnit\\s*\\.\\s*\\w+\\s*\\.\\s*sleep\\b|\\bLockSupport\\s*\\.\\s*park");
  private static final Pattern LOCKING = Pattern.compile("\\bsynchronized\\b");
  private static final Pattern FUTURE_TIMEOUT = Pattern.compile("\\.\\s*timeout\\s*\\((?:[^()]|\\([^()]*\\))*,");
  private static final Pattern LIMIT = Pattern.compile("@Timeout\\b"
    + "|\\.\\s*(await\\w*|get|poll|waitFor|orTimeout|completeOnTimeout)\\s*\\([^;]*?"
    + "\\bTimeUnit\\s*\\.\\s*(MILLI)?SECONDS\\b");
  private static final Pattern CLOCK = Pattern.compile(
    "\\bSystem\\s*\\.\\s*(nanoTime|currentTimeMillis)\\b|\\b(Instant|LocalDateTime|ZonedDateTime)\\s*\\.\\s*now\\b"
      + "|\\bClock\\s*\\.\\s*system");
  private static final Pattern RANDOMNESS = Pattern.compile(
    "\\bnew\\s+(java\\.util\\.)?(Random|SplittableRandom)\\s*\\(\\s*\\)|\\bMath\\s*\\.\\s*random\\b"
      + "|\\bThreadLocalRandom\\b|\\bSecureRandom\\b|\\brandomUUID\\b|\\bRandomGenerator\\s*\\.\\s*(getDefault|of)\\b"
      + "|\\bCollections\\s*\\.\\s*shuffle\\s*\\([^,()]*\\)");
  private static final Pattern TIMER = Pattern.compile("\\.\\s*(setTimer|setPeriodic|timer)\\s*\\(");
  private static final Pattern REFLECTION =
    Pattern.compile("\\bjava\\.lang\\.reflect\\b|\\bClass\\s*\\.\\s*forName\\b");
  private static final Pattern SERIALIZATION = Pattern.compile(
    "\\bObject(Input|Output)(Stream|Filter)\\b|\\b(implements|extends)\\b[^{]*\\b(Serializable|Externalizable)\\b"
      + "|\\breadObject\\b|\\bXML(De|En)coder\\b|\\bjava\\.rmi\\b|\\bSerializationUtils\\b");
  private static final Pattern LOGGER = Pattern.compile(
    "\\bSystem\\s*\\.\\s*(getLogger|Logger|out|err)\\b|\\bprintStackTrace\\b|\\bLoggerFactory\\b"
      + "|\\b(java\\.util\\.logging|org\\.slf4j|org\\.apache\\.log\\w*)\\b");
  private static final Pattern LATER = Pattern.compile("TO" + "DO|FIX" + "ME");
  private static final Pattern MACHINE = Pattern.compile("/" + "(work|root|home)/|/" + "tmp\\b");
  private static final Pattern IMPORT = Pattern.compile("(?m)^import\\s+[\\w. ]+\\.(\\w+)\\s*;");
  private static final Pattern WILDCARD = Pattern.compile("(?m)^import\\s+[\\w. ]+\\.\\*\\s*;");
  private static final Pattern PUBLIC_TYPE = Pattern.compile(
    "(?m)^[ \\t]*public\\s+(?:static\\s+|final\\s+|sealed\\s+|non-sealed\\s+|abstract\\s+)*"
      + "(?:class|interface|record|enum|@interface)\\s+(\\w+)");
  private static final Pattern TYPE_HEADER =
    Pattern.compile("(?:\\b(?:class|interface|enum|record)|@interface)\\s+\\w");

  private TidyRules() {
  }

  static List<String> waiting(SourceFile file) {
    return found(file, file.code(), WAITING, "waits by sleeping");
  }

  static List<String> locking(SourceFile file) {
    return found(file, file.code(), LOCKING, "uses a lock");
  }

  /** Comments count as uses: an import may be needed by Javadoc alone. */
  static List<String> imports(SourceFile file) {
    Matcher imported = IMPORT.matcher(file.code());
    List<String> broken = new ArrayList<>();
    while (imported.find()) {
      Pattern name = Pattern.compile("(?m)^(?!import\\b).*\\b" + imported.group(1) + "\\b");
      if (!name.matcher(file.text()).find()) {
        broken.add(file.at(imported.start()) + ": unused import " + imported.group(1));
      }
    }
    return broken;
  }

  static List<String> futureTimeout(SourceFile file) {
    return found(file, file.code(), FUTURE_TIMEOUT, "starts a timer that the node does not control");
  }

  /** All tests share one time limit, which only a test that hangs should reach. */
  static List<String> limits(SourceFile file) {
    return found(file, file.code(), LIMIT, "has its own time limit, which a slow machine may reach");
  }

  static List<String> clock(SourceFile file) {
    return isEnvironment(file) ? List.of() : found(file, file.code(), CLOCK, "reads a clock that is not the node's");
  }

  static List<String> random(SourceFile file) {
    return isEnvironment(file) || isSecret(file) ? List.of()
      : found(file, file.code(), RANDOMNESS, "is random without a seed");
  }

  /** The node and the protocol get their time from the environment alone, so that a simulator can control it. */
  static List<String> timers(SourceFile file) {
    boolean simulated = file.packageName().matches("io\\.rafty\\.vertx\\.(node|protocol).*");
    return !simulated || isEnvironment(file) ? List.of() : found(file, file.code(), TIMER, "starts a timer");
  }

  /** A node logs only through its log lines, which all have one form. Only its binding to Vert.x writes them. */
  static List<String> loggers(SourceFile file) {
    boolean program = file.packageName().equals("io.rafty.vertx.tool");
    return program || isEnvironment(file) && file.typeName().equals("VertxEnv") ? List.of()
      : found(file, file.code(), LOGGER, "bypasses the log lines of a node");
  }

  static List<String> reflection(SourceFile file) {
    return isForVertxMaps(file) ? List.of() : found(file, file.code(), REFLECTION, "uses reflection");
  }

  static List<String> later(SourceFile file) {
    return found(file, file.text(), LATER, "is left for later");
  }

  static List<String> machine(SourceFile file) {
    return found(file, file.text(), MACHINE, "names a folder of one machine");
  }

  static List<String> serialization(SourceFile file) {
    return isForVertxMaps(file) ? List.of() : found(file, file.code(), SERIALIZATION, "lets input choose classes");
  }

  /** Vert.x demands that the maps of a cluster manager take objects of any class. */
  private static boolean isForVertxMaps(SourceFile file) {
    return file.packageName().equals("io.rafty.vertx.cluster.internal.vertx")
      && file.typeName().equals("Serialization");
  }

  static List<String> wildcards(SourceFile file) {
    return found(file, file.code(), WILDCARD, "imports by wildcard");
  }

  /** The classes that give nodes, clients and the program a real clock and real randomness. All others use these. */
  private static boolean isEnvironment(SourceFile file) {
    return file.packageName().equals("io.rafty.vertx.node") && file.typeName().equals("VertxEnv")
      || file.packageName().equals("io.rafty.vertx.cluster") && file.typeName().equals("RaftClusterManager")
      || file.packageName().equals("io.rafty.vertx.cluster.internal") && file.typeName().equals("HttpHost")
      || file.packageName().equals("io.rafty.vertx.tool") && file.typeName().equals("ToolContext");
  }

  /** True for values that must be unpredictable, even for somebody who knows a seed. */
  private static boolean isSecret(SourceFile file) {
    return file.packageName().equals("io.rafty.vertx.http") && file.typeName().equals("Handshake")
      || file.packageName().equals("io.rafty.vertx.client") && file.typeName().equals("RaftClient");
  }

  static List<String> lineLength(SourceFile file) {
    List<String> lines = file.text().lines().toList();
    List<String> broken = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).length() > MAX_COLUMNS) {
        broken.add(file.path() + ":" + (i + 1) + ": " + lines.get(i).length() + " columns, allowed: " + MAX_COLUMNS);
      }
    }
    return broken;
  }

  /** Checks every block directly in a type, except nested types: methods, constructors, initializers. */
  static List<String> methodLength(SourceFile file) {
    List<String> broken = new ArrayList<>();
    Deque<Block> open = new ArrayDeque<>();
    String code = file.code();
    int headerStart = 0;
    for (int i = 0; i < code.length(); i++) {
      char c = code.charAt(i);
      if (c == '{') {
        String header = code.substring(headerStart, i);
        int start = headerStart + header.length() - header.stripLeading().length();
        open.push(new Block(start, TYPE_HEADER.matcher(header).find(), open.isEmpty() || open.peek().type()));
      } else if (c == '}' && !open.isEmpty()) {
        Block block = open.pop();
        long lines = 1 + code.substring(block.start(), i).chars().filter(each -> each == '\n').count();
        if (block.inType() && !block.type() && lines > MAX_METHOD_LINES) {
          broken.add(file.at(block.start()) + ": " + lines + " lines, allowed: " + MAX_METHOD_LINES);
        }
      }
      if (c == '{' || c == '}' || c == ';') {
        headerStart = i + 1;
      }
    }
    return broken;
  }

  private record Block(int start, boolean type, boolean inType) {
  }

  static List<String> javadoc(SourceFile file) {
    List<String> broken = new ArrayList<>();
    Matcher type = PUBLIC_TYPE.matcher(file.code());
    while (type.find()) {
      String before = file.text().substring(0, type.start()).stripTrailing();
      while (before.substring(before.lastIndexOf('\n') + 1).stripLeading().startsWith("@")) {
        before = before.substring(0, before.lastIndexOf('\n')).stripTrailing();
      }
      if (!before.endsWith("*/") || !before.startsWith("/**", before.lastIndexOf("/*"))) {
        broken.add(file.at(type.start(1)) + ": public type " + type.group(1) + " has no Javadoc");
      }
    }
    return broken;
  }

  static List<String> found(SourceFile file, String in, Pattern pattern, String what) {
    return pattern.matcher(in).results()
      .map(match -> file.at(match.start()) + ": '" + match.group().strip() + "' " + what)
      .toList();
  }
}
