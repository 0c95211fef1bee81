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
 * an image of the starter project that the cluster can use.
 */
@EnabledIfSystemProperty(named = KubernetesTrial.IMAGE, matches = ".+")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class KubernetesTrial {

  static final String IMAGE = "rafty.kubernetes.image";

  private static final Pattern BLOCK = Pattern.compile("(?sm)^\\[source,shell]\n----\n(.*?)\n----$");

  /** Takes the place of the manual's release name, and names the namespace. */
  private final String name = "trial-" + UUID.randomUUID().toString().substring(0, 8);

  private TrialNamespace namespace;
  private PodWriter writer;
  private int reported;

  @BeforeEach
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void install(@TempDir Path folder) throws IOException, InterruptedException {
    namespace = new TrialNamespace(name, System.getProperty(IMAGE), folder);
    namespace.create();
    assertTrue(namespace.run(String.join("\n", commands("Install"))).contains("screws: 100\n"));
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
    List<String> before = uids("pod -l app=$NAME");
    follow("Roll out a change", 3);
    assertTrue(Collections.disjoint(before, uids("pod -l app=$NAME")), "all pods are new");

    before = uids("pod --field-selector metadata.name=$NAME-0");
    follow("Drain a node", 3);
    assertNotEquals(before, uids("pod --field-selector metadata.name=$NAME-0"));

    follow("Scale up", 5);
    follow("Scale down", 3);

    before = uids("pvc --field-selector metadata.name=data-$NAME-2");
    follow("Replace a volume", 3);
    assertNotEquals(before, uids("pvc --field-selector metadata.name=data-$NAME-2"));
    writer.assertStock(writer.writes(), 1);
  }

  @Test
  void withTlsAndSecretsARestoreBringsBackWhatWasAcknowledgedBeforeTheBackup()
    throws IOException, InterruptedException {
    namespace.run("""
      key='-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes'
      openssl req -x509 $key -days 365 -subj /CN=trial -keyout ca.key -out ca.pem
      openssl req -new $key -subj /CN=server -keyout key.pem -out server.csr \\
        -addext "subjectAltName=DNS:*.$NAME.$NAME.svc.cluster.local,DNS:$NAME-client"
      openssl x509 -req -in server.csr -CA ca.pem -CAkey ca.key -days 90 -copy_extensions copy -out cert.pem
      for file in servers clients operators; do openssl rand -hex 32 > $file; done""");
    follow("Add TLS and secrets", 3);
    assertEquals("401", namespace.run("kubectl exec $NAME-0 -- curl -s -o /dev/null -w '%{http_code}' --cacert"
      + " /keys/ca.pem https://$NAME-client:8082/backup"));

    List<Write> beforeBackup = writer.afterNewWrites();
    follow("Schedule backups", 3);
    int backedUp = writer.writes().size() + 1;
    List<Write> all = writer.afterNewWrites();
    List<Write> afterBackup = all.subList(backedUp, all.size());

    List<String> restore = commands("Restore a backup");
    namespace.run(restore.get(0) + "\n" + restore.get(1));
    int stopped = writer.writes().size();
    namespace.run(restore.get(2));
    assertHealthy(3);

    all = writer.afterNewWrites();
    writer.assertStock(beforeBackup, 1);
    writer.assertStock(afterBackup, 0);
    writer.assertStock(all.subList(stopped, all.size()), 1);
    System.out.println("Restore a backup: checked the writes before the backup, after it, and after the restore");
  }

  /** Runs the commands of a section, and checks the cluster and the writes that were acknowledged meanwhile. */
  private void follow(String heading, int servers) throws IOException, InterruptedException {
    long began = System.nanoTime();
    namespace.run(String.join("\n", commands(heading)));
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
    assertEquals(servers, uids("pod -l app=$NAME").size());
  }

  private List<String> uids(String objects) throws IOException, InterruptedException {
    return List.of(namespace.run("kubectl get " + objects + " -o 'jsonpath={.items[*].metadata.uid}'").split(" "));
  }

  /** The blocks of commands in a section of the manual, without those that build the image. */
  private List<String> commands(String heading) throws IOException {
    String page = Files.readString(Path.of("../src-docs/deployment.adoc"));
    String section = page.split("\n=== " + Pattern.quote(heading) + "\n", 2)[1].split("\n==+ ", 2)[0];
    List<String> blocks = BLOCK.matcher(section).results().map(block -> block.group(1).replace("warehouse", name))
      .toList();
    assertFalse(blocks.isEmpty(), heading);
    return blocks;
  }
}
