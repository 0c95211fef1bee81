package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.examples.PodWriter.Write;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's commands for Kubernetes on the cluster that {@code kubectl} points to, in new namespaces, while a
 * pod writes. It cordons one node for a moment. It runs only with {@code -Drafty.kubernetes.image=IMAGE}, which names
 * an image of the starter project that the cluster can use. The trials of the hook also need
 * {@code -Drafty.kubernetes.hookImage=IMAGE}, which names an image with kubectl and a shell, and
 * {@code -Drafty.kubernetes.nextImage=IMAGE}, which names a second image of the starter project. The upgrade from
 * the previous chart needs {@code -Drafty.kubernetes.releasedImage=IMAGE}, which names an image of that release.
 */
@EnabledIfSystemProperty(named = KubernetesTrial.IMAGE, matches = ".+")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class KubernetesTrial {

  static final String IMAGE = "rafty.kubernetes.image";
  static final String RELEASED_IMAGE = "rafty.kubernetes.releasedImage";
  static final String HOOK_IMAGE = "rafty.kubernetes.hookImage";
  static final String NEXT_IMAGE = "rafty.kubernetes.nextImage";

  /** The release whose chart must be upgradable to this chart. */
  private static final String RELEASE = "21e07575";
  private static final String UPGRADE = "helm upgrade $NAME \"$CHART\" --reset-then-reuse-values --timeout 11m ";
  private static final String SERVERS = "pod -l app=$NAME";
  private static final String KEY = "-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes";
  private static final String NEW_CA = "openssl req -x509 " + KEY + " -days 365 -subj /CN=trial -keyout ca.key"
    + " -out ca.pem\n";
  private static final String NEW_CERTIFICATE = "openssl req -new " + KEY + """
     -subj /CN=server -keyout key.pem -out server.csr \\
      -addext "subjectAltName=DNS:*.$NAME.$NAME.svc.cluster.local,DNS:$NAME-client"
    openssl x509 -req -in server.csr -CA ca.pem -CAkey ca.key -days 90 -copy_extensions copy -out cert.pem
    """;

  /** Writes the Secret as cert-manager does: with these entries, and the key in its traditional format. */
  private static final String STANDARD_SECRET = """
    openssl ec -in key.pem -out tls.key
    kubectl create secret generic $NAME-tls --type kubernetes.io/tls --from-file=tls.key --from-file=tls.crt=cert.pem \\
      --from-file=ca.crt=ca.pem --dry-run=client -o yaml | kubectl apply -f -
    """;

  /** The blocks of commands in the section "Restore a backup", in their order. */
  private enum RestoreStep { STOP, REINSTALL, FROM_THIS_MACHINE, FROM_THE_CLAIM, START }

  private static final Pattern BLOCK = Pattern.compile("(?sm)^\\[source,shell]\n----\n(.*?)\n----$");

  /** Replaces the release name that the manual uses, and is also the name of the namespace. */
  private final String name = "trial-" + UUID.randomUUID().toString().substring(0, 8);

  private TrialNamespace namespace;
  private PodWriter writer;
  private int reported;

  @BeforeEach
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void createNamespace(@TempDir Path folder) throws IOException, InterruptedException {
    namespace = new TrialNamespace(name, System.getProperty(IMAGE), folder);
    namespace.create();
  }

  private void install() throws IOException, InterruptedException {
    install(commands("Install").get(0));
    assertEquals("401", backupWithoutASecret());
  }

  /** The manual's command that creates the secret. */
  private String newSecret() throws IOException {
    return commands("Install").get(0).lines().findFirst().orElseThrow();
  }

  private String backupWithoutASecret() throws IOException, InterruptedException {
    return namespace.run("kubectl exec $NAME-0 -- curl -s -o /dev/null -w '%{http_code}' $NAME-client:8082/backup");
  }

  private void install(String commands) throws IOException, InterruptedException {
    assertTrue(namespace.run(commands).contains("{\"article\":\"screws\",\"pieces\":100}\n"));
    assertEquals("404", namespace.run("kubectl exec $NAME-0 -- curl -s -o /dev/null -w '%{http_code}'"
      + " $NAME-web:8080/backup"));
    writer = PodWriter.start(namespace);
  }

  @AfterEach
  void uninstall() throws IOException, InterruptedException {
    namespace.delete();
  }

  @Test
  void noAcknowledgedWriteIsLostInARollADrainScalingOrTheLossOfAVolume() throws IOException, InterruptedException {
    install();
    List<String> before = uids(SERVERS);
    follow("Roll out a change", 3);
    assertTrue(Collections.disjoint(before, uids(SERVERS)), "all pods are new");

    before = uids("pod --field-selector metadata.name=$NAME-0");
    follow("Drain a node", 3);
    assertNotEquals(before, uids("pod --field-selector metadata.name=$NAME-0"));

    follow("Scale up", 5);
    follow("Scale down", 3);

    before = uids("pvc --field-selector metadata.name=data-$NAME-2");
    follow("Replace a volume", 3);
    assertNotEquals(before, uids("pvc --field-selector metadata.name=data-$NAME-2"));

    before = uids(SERVERS);
    // skips the commands that expand the claims, since they need a CSI driver
    perform("Enlarge the volumes", commands("Enlarge the volumes").get(1), 3);
    assertEquals(before, uids(SERVERS));
    writer.assertStock(writer.writes(), 1);
  }

  @Test
  void withTlsAndThreeSecretsARestoreBringsBackWhatWasAcknowledgedBeforeTheBackup()
    throws IOException, InterruptedException {
    install(commands("Install").get(0).replace(newSecret(), """
      for file in servers clients operators; do openssl rand -hex 32 > $file; done
      kubectl create secret generic $NAME-secret --from-file=servers --from-file=clients --from-file=operators"""));
    namespace.run(NEW_CA + NEW_CERTIFICATE);
    follow("Add TLS", 3);
    assertEquals("401", namespace.run("kubectl exec $NAME-0 -- curl -s -o /dev/null -w '%{http_code}' --cacert"
      + " /keys/ca.pem https://$NAME-client:8082/backup"));

    List<Write> beforeBackup = writer.afterNewWrites();
    follow("Schedule backups", 3);
    int backedUp = writer.writes().size() + 1;
    List<Write> all = writer.afterNewWrites();
    List<Write> afterBackup = all.subList(backedUp, all.size());

    restore(RestoreStep.STOP, RestoreStep.FROM_THE_CLAIM);
    int stopped = writer.writes().size();
    startAndCheckIds();

    all = writer.afterNewWrites();
    writer.assertStock(beforeBackup, 1);
    writer.assertStock(afterBackup, 0);
    writer.assertStock(all.subList(stopped, all.size()), 1);
    System.out.println("Restore a backup: checked the writes before the backup, after it, and after the restore");
  }

  @Test
  void aDownloadedBackupIsRestoredAfterTheNamespaceWasDeleted() throws IOException, InterruptedException {
    install();
    List<Write> beforeBackup = writer.afterNewWrites();
    follow("Schedule backups", 3);
    follow("Copy backups to another site", 3);

    namespace.run("kubectl delete namespace $NAME --timeout=15m");
    namespace.create();
    namespace.run(newSecret());
    restore(RestoreStep.REINSTALL, RestoreStep.FROM_THIS_MACHINE);
    startAndCheckIds();

    PodWriter.idle(namespace).assertStock(beforeBackup, 1);
    System.out.println("Restore a downloaded backup: checked " + beforeBackup.size() + " writes");
  }

  private void restore(RestoreStep... steps) throws IOException, InterruptedException {
    List<String> blocks = commands("Restore a backup");
    assertEquals(RestoreStep.values().length, blocks.size());
    for (RestoreStep step : steps) {
      namespace.run(blocks.get(step.ordinal()));
    }
  }

  private void startAndCheckIds() throws IOException, InterruptedException {
    String hold = "kubectl exec $NAME-0 -- curl -fsS -m 10 -X POST $NAME-web:8080/holds/screws/1/600";
    restore(RestoreStep.START);
    assertHealthy(3);
    String id = namespace.run(hold + " --retry 10 --retry-connrefused -H 'Idempotency-Key: h'");
    assertEquals(16, id.length(), id);
  }

  @Test
  @EnabledIfSystemProperty(named = HOOK_IMAGE, matches = ".+")
  @EnabledIfSystemProperty(named = NEXT_IMAGE, matches = ".+")
  void theHookRollsOutAGoodImageAndABrokenImageFailsWithOneServerDown() throws IOException, InterruptedException {
    install();
    List<String> pipeline = commands("Deploy from a pipeline");
    String deploy = namespace.run("helm version --short").startsWith("v3")
      ? pipeline.get(1).replace("--rollback-on-failure", "--atomic") : pipeline.get(1);
    List<String> before = uids(SERVERS);
    perform("Enable the hook", pipeline.get(0), 3);
    assertEquals(before, uids(SERVERS));

    String next = System.getProperty(NEXT_IMAGE);
    perform("A good image", "IMAGE=" + next + "\n" + deploy, 3);
    assertEquals(Collections.nCopies(3, next), images());

    before = uids(SERVERS);
    perform("A broken image", "IMAGE=$IMAGE-missing\n" + failing(deploy + " --set hook.timeoutSeconds=60"), 3);
    List<String> after = uids(SERVERS);
    assertEquals(before.subList(0, 2), after.subList(0, 2), "two servers were never stopped");
    assertNotEquals(before.get(2), after.get(2));
    assertEquals(Collections.nCopies(3, next), images());
    writer.assertStock(writer.writes(), 1);
  }

  private List<String> images() throws IOException, InterruptedException {
    return List.of(namespace.run("kubectl get " + SERVERS + " -o 'jsonpath={.items[*].spec.containers[0].image}'")
      .split(" "));
  }

  @Test
  @EnabledIfSystemProperty(named = HOOK_IMAGE, matches = ".+")
  void noServerIsStoppedAfterReplicasWasLoweredWithoutARemoval() throws IOException, InterruptedException {
    install();
    follow("Scale up", 5);
    namespace.run(commands("Deploy from a pipeline").get(0));
    List<String> before = uids(SERVERS).subList(0, 3);
    String refusal = "members: " + name + "-3 " + name + "-4\n";
    String hookLog = "\nkubectl logs job/$NAME-roll";
    for (String commands : List.of(UPGRADE + "--set replicas=3" + hookLog,
      failing(UPGRADE + "--set cpu=400m") + hookLog, failing("\"$CHART\"/roll $NAME"))) {
      String printed = namespace.run(commands);
      assertTrue(printed.contains(refusal), printed);
      assertEquals(before, uids(SERVERS), commands);
    }

    // when it is run by hand, the script asks the cluster for its members, so the claims need not be deleted first
    perform("Remove the members", "kubectl exec $NAME-0 -- rafty remove $NAME-3 $NAME-4\n\"$CHART\"/roll $NAME", 3);
    assertTrue(Collections.disjoint(before, uids(SERVERS)), "all pods are new");
    writer.assertStock(writer.writes(), 1);
  }

  /** Inverts the result of a command. Unlike with "!", a success ends the shell even before the last line. */
  private static String failing(String command) {
    return "if " + command + "\nthen echo 'the command has succeeded'; exit 1; fi";
  }

  @Test
  @EnabledIfSystemProperty(named = HOOK_IMAGE, matches = ".+")
  void theHookReplacesAPodThatWasLeftInMaintenance() throws IOException, InterruptedException {
    install();
    namespace.run(commands("Deploy from a pipeline").get(0) + "\n" + UPGRADE + """
      --set maintenance=true
      kubectl delete pod $NAME-2
      kubectl wait pod/$NAME-2 --for=create --timeout=5m
      kubectl wait pod/$NAME-2 --for=condition=Ready --timeout=5m""");
    List<String> before = uids(SERVERS);
    perform("End the maintenance", UPGRADE + "--set maintenance=false", 3);
    assertEquals(before.subList(0, 2), uids(SERVERS).subList(0, 2), "two servers were never stopped");
    writer.assertStock(writer.writes(), 1);
  }

  @Test
  @EnabledIfSystemProperty(named = HOOK_IMAGE, matches = ".+")
  void theHookEvictsNothingWhenMaintenanceOrSecurityIsSwitched() throws IOException, InterruptedException {
    install();
    namespace.run(commands("Deploy from a pipeline").get(0) + "\n" + NEW_CA + NEW_CERTIFICATE + STANDARD_SECRET);
    for (String change : List.of("maintenance=true", "maintenance=false", "tlsSecret=$NAME-tls", "tlsSecret=")) {
      List<String> before = uids(SERVERS);
      assertTrue(namespace.run(UPGRADE + "--set " + change).toLowerCase(Locale.ROOT).contains("restart all pods"));
      assertTrue(namespace.run("kubectl logs job/$NAME-roll").contains("restart all pods"), change);
      assertEquals(before, uids(SERVERS), change);
      namespace.run("kubectl delete " + SERVERS + "\n\"$CHART\"/roll $NAME");
    }
    assertHealthy(3);
    writer.assertStock(writer.afterNewWrites(), 1);
  }

  @Test
  void aStandardSecretIsRenewedWithoutARestart() throws IOException, InterruptedException {
    install();
    namespace.run(NEW_CA + NEW_CERTIFICATE + STANDARD_SECRET);
    follow("Use a standard TLS Secret", 3);
    String restarts = "kubectl get " + SERVERS + " -o 'jsonpath={.items[*].metadata.uid}"
      + " {.items[*].status.containerStatuses[*].restartCount}'";
    String before = namespace.run(restarts);

    perform("Renew the certificate", NEW_CERTIFICATE + STANDARD_SECRET + """
      pin=$(openssl pkey -in key.pem -pubout -outform der | openssl dgst -sha256 -binary | openssl base64)
      for pod in $NAME-0 $NAME-1 $NAME-2; do
        until kubectl exec $pod -- curl -sS -o /dev/null --cacert /keys/ca.pem --pinnedpubkey "sha256//$pin" \\
          https://$pod.$NAME.$NAME.svc.cluster.local:8082/status; do sleep 5; done
      done""", 3);
    assertEquals(before, namespace.run(restarts));

    // a new pod makes new connections, in which both sides present the new certificate
    follow("Roll out a change", 3);
    writer.assertStock(writer.writes(), 1);
  }

  @Test
  void aSingleServerStartsAndGrowsToACluster() throws IOException, InterruptedException {
    install(commands("Install").get(0).replace("authSecret=", "replicas=1,authSecret="));
    assertHealthy(1);
    follow("Scale up", 5);
    writer.assertStock(writer.writes(), 1);
  }

  @Test
  @EnabledIfSystemProperty(named = RELEASED_IMAGE, matches = ".+")
  void anOpenReleaseOfTheEarlierChartIsClosedByThisChart() throws IOException, InterruptedException {
    namespace.run("git -C \"$PROJECT\" archive " + RELEASE + " rafty-vertx-examples/kubernetes/chart | tar -xf -");
    install("CHART=rafty-vertx-examples/kubernetes/chart IMAGE=" + System.getProperty(RELEASED_IMAGE)
      + commands("Install").get(0).replace(newSecret(), "").replace(",authSecret=" + name + "-secret",
        ",insecure=true"));
    assertEquals("200", backupWithoutASecret());
    List<String> before = uids(SERVERS);
    String advice = namespace.run(failing(UPGRADE + "--set insecure=false 2>&1"));
    namespace.run(advice.lines().filter(line -> line.contains(" create secret ")).findFirst().orElseThrow());
    String shortcut = UPGRADE + "--set image=$IMAGE,authSecret=$NAME-secret,insecure=false\n"
      + failing("\"$CHART\"/roll $NAME");
    assertTrue(namespace.run(shortcut).contains("First roll out the secret together with \"insecure\""));
    assertEquals(before, uids(SERVERS), "no pod is replaced without insecure");

    follow("Close an open cluster", 3);
    assertEquals("401", backupWithoutASecret());
    follow("Schedule backups", 3);
    before = uids(SERVERS);

    for (String value : List.of("replicas=1", "clusterDomain=cluster.lokal", "storage.size=8Gi")) {
      String printed = namespace.run("! " + UPGRADE + "--set " + value + " 2>&1");
      assertTrue(printed.contains(value.replaceFirst("=.*", " is ")), printed);
    }

    // the writer keeps using port 8080
    perform("Change the web port", UPGRADE + "--set ports.web=9090\n\"$CHART\"/roll $NAME", 3);
    assertTrue(Collections.disjoint(before, uids(SERVERS)), "all pods are new");
    assertEquals("{\"article\":\"screws\",\"pieces\":100}",
      namespace.run("kubectl exec writer -- curl -fsS $NAME-web:9090/stock/screws"));
    writer.assertStock(writer.writes(), 1);
  }

  private void follow(String heading, int servers) throws IOException, InterruptedException {
    perform(heading, String.join("\n", commands(heading)), servers);
  }

  /** Runs commands, and checks the cluster and the writes that were acknowledged meanwhile. */
  private void perform(String heading, String commands, int servers) throws IOException, InterruptedException {
    long began = System.nanoTime();
    namespace.run(commands);
    long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
    assertHealthy(servers);
    List<Write> all = writer.afterNewWrites();
    List<Write> recent = all.subList(reported, all.size());
    reported = all.size();
    writer.assertStock(recent, 1);
    Map<Integer, Long> statuses = recent.stream()
      .collect(Collectors.groupingBy(Write::status, TreeMap::new, Collectors.counting()));
    System.out.println(heading + ": " + seconds + " s, writes by HTTP status: " + statuses);
  }

  private void assertHealthy(int servers) throws IOException, InterruptedException {
    String status = namespace.run("kubectl exec $NAME-0 -- rafty status --wait");
    assertEquals(servers, status.lines().filter(line -> line.matches(name + "-\\d .* (leader|follower) .*")).count(),
      status);
    assertEquals(servers, uids(SERVERS).size());
  }

  private List<String> uids(String objects) throws IOException, InterruptedException {
    return List.of(namespace.run("kubectl get " + objects + " -o 'jsonpath={.items[*].metadata.uid}'").split(" "));
  }

  /** The blocks of commands in a section of the manual, without those that build the image. */
  private List<String> commands(String heading) throws IOException {
    String page = Files.readString(Path.of("../src-docs/kubernetes.adoc"));
    String section = page.split("\n== " + Pattern.quote(heading) + "\n", 2)[1].split("\n==+ ", 2)[0];
    List<String> blocks = BLOCK.matcher(section).results().map(block -> block.group(1).replace("warehouse", name))
      .toList();
    assertFalse(blocks.isEmpty(), heading);
    return blocks;
  }
}
