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
  private static final Pattern REFLECTION =
    Pattern.compile("\\bjava\\.lang\\.reflect\\b|\\bClass\\s*\\.\\s*forName\\b");
  private static final Pattern SERIALIZATION = Pattern.compile(
    "\\bObject(Input|Output)(Stream|Filter)\\b|\\b(implements|extends)\\b[^{]*\\b(Serializable|Externalizable)\\b"
      + "|\\breadObject\\b|\\bXML(De|En)coder\\b|\\bjava\\.rmi\\b|\\bSerializationUtils\\b");
  private static final Pattern RELATED_SEEDS = Pattern.compile(
    "\\bnew\\s+Random\\(\\s*+(?![\\d_]*L?\\s*\\)|\\w+\\.nextLong\\(\\))"
      + "|\\bnew\\s+SplittableRandom\\([^();]*[*+^-]");
  private static final Pattern UNCHECKED_ONLY = Pattern.compile("catch \\(RuntimeException \\| Error\\b");
  private static final Pattern LATER = Pattern.compile("TO" + "DO|FIX" + "ME");
  private static final Pattern MACHINE = Pattern.compile("/" + "(work|root|home)/|/" + "tmp\\b");
  private static final Pattern IMPORT = Pattern.compile("(?m)^import\\s+[\\w. ]+\\.(\\w+)\\s*;");
  private static final Pattern WILDCARD = Pattern.compile("(?m)^import\\s+[\\w. ]+\\.\\*\\s*;");
  private static final Pattern PUBLIC_TYPE = Pattern.compile(
    "(?m)^[ \\t]*(?:@[\\w.]+(?:\\([^()]*\\))?\\s+)*"
      + "public\\s+(?:static\\s+|final\\s+|sealed\\s+|non-sealed\\s+|abstract\\s+)*"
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

  static List<String> reflection(SourceFile file) {
    return found(file, file.code(), REFLECTION, "uses reflection");
  }

  /** Neighbouring seeds give {@code Random} the same first draws, and a computed seed may give shifted ones. */
  static List<String> relatedSeeds(SourceFile file) {
    return found(file, file.code(), RELATED_SEEDS, "may draw what another seed draws: give the plain seed to a"
      + " SplittableRandom and split that, or use World.split");
  }

  static List<String> uncheckedOnly(SourceFile file) {
    return found(file, file.code(), UNCHECKED_ONLY, "misses the checked exceptions that Kotlin throws: use Guard");
  }

  static List<String> later(SourceFile file) {
    return found(file, file.text(), LATER, "is left for later");
  }

  static List<String> machine(SourceFile file) {
    return found(file, file.text(), MACHINE, "names a folder of one machine");
  }

  static List<String> serialization(SourceFile file) {
    return found(file, file.code(), SERIALIZATION, "lets input choose classes");
  }

  static List<String> wildcards(SourceFile file) {
    return found(file, file.code(), WILDCARD, "imports by wildcard");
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
