<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
  "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- For every file, old or new. The filters at the end name the files to which a rule does not apply.
     Forbidden calls are in the folder 'forbidden'. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="localeLanguage" value="en"/>
  <!-- Checkstyle cannot parse it -->
  <module name="BeforeExecutionExclusionFileFilter">
    <property name="fileNamePattern" value="module-info\.java$"/>
  </module>

  <module name="RegexpSingleline">
    <property name="format" value="TODO|FIXME"/>
    <property name="message" value="Finish this work instead of leaving a marker."/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="/(work|root|home)/|/tmp\b"/>
    <property name="message" value="Do not name a folder of one machine."/>
  </module>

  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="60"/>
    </module>
    <module name="LambdaBodyLength">
      <property name="max" value="60"/>
    </module>
    <module name="ExecutableStatementCount">
      <property name="tokens" value="STATIC_INIT, INSTANCE_INIT"/>
      <property name="max" value="60"/>
    </module>
    <module name="IllegalToken">
      <property name="tokens" value="LITERAL_SYNCHRONIZED"/>
      <message key="illegal.token" value="Do not lock: keep the state on one event loop."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="ignoreComments" value="true"/>
      <property name="format" value="\bnew Random\((?![\d_]*L?\)|\w+\.nextLong\(\))|\bnew SplittableRandom\([^();]*[*+^-]"/>
      <property name="message" value="Related seeds draw the same numbers: split a SplittableRandom that has the plain seed."/>
    </module>

    <!-- Tests -->
    <module name="Regexp">
      <property name="id" value="tests"/>
      <property name="illegalPattern" value="true"/>
      <property name="ignoreComments" value="true"/>
      <property name="format" value="@Timeout\b|\.(await\w*|get|poll|waitFor|orTimeout|completeOnTimeout)\([^;]*?\bTimeUnit\.(MILLI)?SECONDS\b"/>
      <property name="message" value="a slow machine may reach this time limit; rely on the limit that all tests share"/>
    </module>

    <!-- The library -->
    <module name="MissingJavadocType">
      <property name="id" value="library"/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="library"/>
      <property name="format" value="@[Dd]eprecated\b"/>
      <property name="message" value="Delete this instead, and put the upgrade step into the changelog."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="library"/>
      <property name="ignoreComments" value="true"/>
      <property name="format" value="catch \(RuntimeException \| Error\b"/>
      <property name="message" value="This misses the checked exceptions that Kotlin throws: use ExceptionSafeCalls."/>
    </module>
    <module name="Regexp">
      <property name="id" value="library"/>
      <property name="illegalPattern" value="true"/>
      <property name="ignoreComments" value="true"/>
      <property name="format" value="(\bgetMessage\(\)|\bFailures\.(message|describe)\([^()]*\))\)?\s*\.(contains|startsWith|endsWith|matches)\("/>
      <property name="message" value="Do not decide by the text of a message: give the failure a type or a code."/>
    </module>

    <!-- The examples and the benchmarks. ArchitectureTest has this rule for the library. -->
    <module name="RegexpSinglelineJava">
      <property name="id" value="programs"/>
      <property name="ignoreComments" value="true"/>
      <property name="format" value="\b(implements|extends)\b[^{]*\bSerializable\b"/>
      <property name="message" value="Input must never choose a class."/>
    </module>

    <!-- Each kind of input has one reader, in the library and in the examples -->
    <module name="Regexp">
      <property name="id" value="input-settings"/>
      <property name="illegalPattern" value="true"/>
      <property name="format" value="System\.get(env|Properties)\(\)\s*\.(?!put)|\$\{(env|sys):|System\.getenv\([^)]|(System\.getProperty|Boolean\.getBoolean|Integer\.getInteger|Long\.getLong)\((?!&quot;(java|sun|user|os|file|line|path|vertx)\.)|(environment|variables(\(\))?)\.get(OrDefault)?\("/>
      <property name="message" value="read a setting with Settings.of(System.getenv()) or Settings.of(System.getProperties())"/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="input-addresses"/>
      <property name="format" value="HostAndPort\.parse|\.replace\(&quot;127|(?i:address|peer|server|host|authority)\w*(\(\))?\.(split|indexOf|lastIndexOf)\([&quot;']:[&quot;']|\.matches\(&quot;[^&quot;]*:(\\\\d|\[0-9])[+{]"/>
      <property name="message" value="Parse an address with PeerAddress.parse, or in the protocol and the node with Addresses.parse."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="tool"/>
      <property name="format" value="address\(\)\.equals\("/>
      <property name="message" value="Compare an address that a person has typed with Addresses.same."/>
    </module>
    <module name="Regexp">
      <property name="id" value="input-bodies"/>
      <property name="illegalPattern" value="true"/>
      <property name="format" value="(?s)(io\.vertx\.ext\.web\.Rout|\.routes\().*?(new JsonObject\(body\)|\bbody\.to(String|Json\w*)\(|Json\.decodeValue\()"/>
      <property name="message" value="a route in this file decodes a body; use Bodies.readText or WrittenJson.ofBody"/>
    </module>
    <module name="Regexp">
      <property name="id" value="input-responses"/>
      <property name="illegalPattern" value="true"/>
      <property name="format" value="(?s)(io\.vertx\.ext\.web\.Rout|\.routes\().*?&quot;text/plain"/>
      <property name="message" value="a route in this file responds with text/plain; use Bodies.answerText"/>
    </module>
  </module>

  <!-- In these patterns, a dot stands for either kind of slash. -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="tests"/>
    <property name="files" value="^(?!.*src.(test|fixtures).java.)"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="library"/>
    <property name="files" value="^(?!.*rafty-vertx.(core|service|client|shared|cluster|ops|testkit).src.main.java.)"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="programs"/>
    <property name="files" value="^(?!.*(benchmarks|rafty-vertx-examples|starter).src.main.java.)"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="tool"/>
    <property name="files" value="^(?!.*src.main.java.io.rafty.vertx.tool.)"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="input-settings"/>
    <property name="files" value="^(?!.*src.main.java.)|(benchmarks|test-support).src.|\b(Settings|ResolvConf|remote.ServerOptions)\.java$"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="input-addresses"/>
    <property name="files" value="^(?!.*src.main.java.)|(benchmarks|test-support).src.|\bAddresses\.java$"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="input-bodies"/>
    <property name="files" value="^(?!.*src.main.java.)|(benchmarks|test-support).src.|\bBodies\.java$"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="input-responses"/>
    <property name="files" value="^(?!.*src.main.java.)|(benchmarks|test-support).src.|\b(Bodies|Statuses|RaftRouter|ServerExchange|ServerSentEvents|RaftMonitoring)\.java$"/>
  </module>
</module>
