package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The resolver finds what {@code getent hosts} finds, with generated files and name servers. Both run in a network
 * that has only the loopback. There the JVM knows no name, so that it cannot answer in place of the resolver.
 */
class SystemResolverTrial {

  private static final String UNSHARE = "unshare --map-root-user --net --mount --uts";
  private static final String SET_UP = "set -e; ip link set lo up; hostname me.two.test; for file in resolv.conf hosts"
    + " nsswitch.conf; do mount --bind \"$0/$file\" /etc/$file; done; exec \"$@\"";
  /** {@code getent hosts} looks for IPv6 everywhere before it looks for IPv4, so each host has one kind of address. */
  private static final List<String> HOSTS = List.of("db", "db.shop", "db.a.b", "six");
  private static final List<String> DOMAINS = List.of("one.test", "two.test", "three.test");
  /** The name servers. Nothing listens at the fourth address, and the fifth is on an interface that does not exist. */
  private static final List<String> SERVERS =
    List.of("127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.4", "fe80::1%gone0", "typo");

  @Test
  void bothFindTheSame(@TempDir Path folder) throws IOException, InterruptedException {
    assumeTrue(new ProcessBuilder("sh", "-c", UNSHARE + " sh -c 'ip link && getent --version'").start().waitFor() == 0,
      "this needs Linux with user namespaces, ip and the getent of glibc");
    Files.writeString(folder.resolve("nsswitch.conf"), "hosts: files dns\n");
    Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
    Files.writeString(folder.resolve("hosts"), "");
    List<String> command = new ArrayList<>(List.of(UNSHARE.split(" ")));
    command.addAll(List.of("sh", "-c", SET_UP, folder.toString(), ProcessHandle.current().info().command()
        .orElseThrow(), "-XX:TieredStopAtLevel=1", "-Djdk.net.hosts.file=/dev/null", "-cp",
      System.getProperty("java.class.path"), getClass().getName(), folder.toString(),
      System.getProperty("rafty.seeds", "300")));
    Process inside = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(inside.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, inside.waitFor(), said);
    System.out.println(said);
  }

  /** Runs in that network, with the folder of the files and the number of seeds. */
  public static void main(String[] args) {
    try {
      compare(Path.of(args[0]), Integer.parseInt(args[1]));
      System.exit(0);
    } catch (IOException | RuntimeException | AssertionError e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private static void compare(Path folder, int seeds) throws IOException {
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    List<NameServer> servers = SERVERS.stream().limit(3).map(host -> new NameServer(host, 53)).toList();
    NameResolver resolver = NameResolver.create(Vertx.vertx());
    int found = 0;
    for (int seed = 0; seed < seeds; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      String conf = resolvConf(random);
      String hosts = hosts(random);
      Files.writeString(folder.resolve("resolv.conf"), conf);
      Files.writeString(folder.resolve("hosts"), hosts);
      String world = fill(servers, random, conf.contains("rotate"), conf.contains("use-vc"));
      for (String host : HOSTS) {
        String name = pick(random, List.of(host, host, host.toUpperCase(Locale.ROOT), host + ".two.test",
          host + ".one.test."));
        Set<String> theirs = system(name);
        found += theirs.isEmpty() ? 0 : 1;
        assertEquals(theirs, await(resolver.lookUp(name, false).otherwise(List.of())).stream()
            .map(InetAddress::getHostAddress).collect(Collectors.toCollection(TreeSet::new)),
          "seed " + seed + ", " + name + ":\n" + conf + hosts + world);
      }
    }
    int all = seeds * HOSTS.size();
    System.out.println(all + " lookups agree, " + found + " of them with addresses");
    assertTrue(found > all / 4 && found < all * 9 / 10, "both outcomes must be common");
  }

  private static String resolvConf(SplittableRandom random) {
    List<String> lines = new ArrayList<>();
    for (int i = random.nextInt(5); i > 0; i--) {
      lines.add("nameserver " + pick(random, SERVERS) + pick(random, List.of("", "", " # ours")));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      lines.add(pick(random, List.of("search", "search", "search", "domain")) + random.ints(1 + random.nextInt(3), 0, 7)
        .mapToObj(at -> pick(random, List.of(" ", "\t")) + (at == 6 ? "." : DOMAINS.get(at % 3) + (at == 5 ? "." : "")))
        .collect(Collectors.joining()));
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      lines.add("options " + pick(random, List.of("ndots:0", "ndots:2", "ndots:5", "ndots:99", "attempts:1", "rotate",
        "use-vc", "edns0", "no-tld-query", "single-request-reopen trust-ad")));
    }
    StringBuilder text = new StringBuilder();
    while (!lines.isEmpty()) {
      text.append(random.nextInt(12) > 0 ? "" : pick(random, List.of("#", "; ", " ")))
        .append(lines.remove(random.nextInt(lines.size()))).append('\n');
    }
    return text + "options timeout:1\n";
  }

  private static String hosts(SplittableRandom random) {
    return HOSTS.stream().filter(host -> random.nextInt(6) == 0).map(host -> pick(random, List.of("", "", " ", "#"))
      + address(host, 200) + pick(random, List.of(" ", "\t", " other-" + host + " ", " other-" + host + " # "))
      + pick(random, List.of(host, host.toUpperCase(Locale.ROOT), host + ".two.test")) + "\n")
      .collect(Collectors.joining());
  }

  /**
   * Gives the name servers random records. Each server gets different addresses, unless {@code alike} is set because
   * the server to ask is chosen at random.
   */
  private static String fill(List<NameServer> servers, SplittableRandom random, boolean alike, boolean tcp) {
    long same = random.nextLong();
    StringBuilder world = new StringBuilder();
    for (NameServer server : servers) {
      SplittableRandom own = new SplittableRandom(alike ? same : random.nextLong());
      server.aliases.clear();
      server.failing = own.nextInt(8) == 0;
      server.silent = own.nextInt(150) == 0 && !tcp;
      server.truncating = own.nextInt(8) == 0;
      server.brokenZone = own.nextInt(4) == 0 ? "." + pick(own, DOMAINS) : " ";
      server.brokenCode = pick(own, List.of(NameServer.SERVER_FAILURE, NameServer.REFUSED));
      world.append(List.of(server.failing, server.silent, server.truncating, server.brokenZone, server.brokenCode));
      for (String host : HOSTS) {
        server.publish("target." + host, address(host, 201));
        for (String name : Stream.concat(Stream.of(host), DOMAINS.stream().map(each -> host + "." + each)).toList()) {
          int kind = own.nextInt(8);
          server.withdraw(name);
          if (kind < 4) {
            server.publish(name, own.ints(Math.min(kind, 2), 1, 200).mapToObj(last -> address(host, last))
              .toArray(String[]::new));
          } else if (kind == 4) {
            server.aliases.put(name, "target." + host);
          }
          world.append(kind > 4 ? "" : " " + name + "=" + kind);
        }
      }
      world.append('\n');
    }
    return world.toString();
  }

  private static String address(String host, int last) {
    return (host.equals("six") ? "fd00::" : "127.0.1.") + last;
  }

  private static Set<String> system(String name) throws IOException {
    return new String(new ProcessBuilder("getent", "hosts", name).start().getInputStream().readAllBytes(),
      StandardCharsets.UTF_8).lines().map(line -> new InetSocketAddress(line.split(" ")[0], 0).getAddress())
      .map(InetAddress::getHostAddress).collect(Collectors.toCollection(TreeSet::new));
  }

  private static <T> T pick(SplittableRandom random, List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
