package io.rafty.vertx.benchmarks.machine;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Hosts on a bridge, each in a network namespace; or only the loopback, where the system allows no namespaces. The
 * namespaces have no names, and are held by processes that end with this one, so even {@code kill -9} leaves nothing.
 */
public final class Network implements AutoCloseable {

  /** That of the bridges, and then one for each host. */
  private final List<Process> holders = new ArrayList<>();
  private String obstacle = "";

  public Network(int hosts) {
    try {
      hold(List.of("unshare", "--user", "--map-root-user", "--net"));
      ip(0, "link add name whole up type bridge\nlink add name apart up type bridge");
      for (int host = 0; host < hosts; host++) {
        long pid = hold(inside(0, "unshare", "--net"));
        ip(0, "link add name host" + host + " up master whole type veth peer name eth0 netns " + pid);
        ip(host + 1, "address add " + address(host) + "/16 dev eth0\nlink set eth0 up\nlink set lo up");
      }
    } catch (IOException e) {
      obstacle = e.getMessage();
      close();
    }
  }

  /** Why there is only the loopback, which cannot be cut. */
  public Optional<String> obstacle() {
    return Optional.of(obstacle).filter(why -> !why.isEmpty());
  }

  public String address(int host) {
    return obstacle.isEmpty() ? "10.0." + host / 100 + "." + (100 + host % 100) : "127.0.0.1";
  }

  /** What to put before a command so that it runs on this host. */
  public List<String> launcher(int host) {
    return obstacle.isEmpty() ? inside(host + 1) : List.of();
  }

  /** These hosts reach only each other. Packets vanish, and no connection is closed. */
  public void cut(List<Integer> hosts) throws IOException {
    plug(hosts, "apart");
  }

  public void heal(List<Integer> hosts) throws IOException {
    plug(hosts, "whole");
  }

  private void plug(List<Integer> hosts, String bridge) throws IOException {
    ip(0, hosts.stream().map(host -> "link set host" + host + " master " + bridge).collect(Collectors.joining("\n")));
  }

  private List<String> inside(int holder, String... command) {
    return Stream.concat(Stream.of("nsenter", "--target", Long.toString(holders.get(holder).pid()), "--user", "--net",
      "--preserve-credentials"), Stream.of(command)).toList();
  }

  private long hold(List<String> unshare) throws IOException {
    Process holder = new ProcessBuilder(Stream.concat(unshare.stream(), Stream.of("sh", "-c", "echo held; exec cat"))
      .toList()).redirectErrorStream(true).start();
    holders.add(holder);
    String said = holder.inputReader().readLine();
    if (!"held".equals(said)) {
      throw new IOException(String.valueOf(said));
    }
    return holder.pid();
  }

  private void ip(int holder, String commands) throws IOException {
    Process ip = new ProcessBuilder(inside(holder, "ip", "-batch", "-")).redirectErrorStream(true).start();
    try (PrintStream input = new PrintStream(ip.getOutputStream(), true, StandardCharsets.UTF_8)) {
      input.println(commands);
    }
    String said = ip.inputReader().lines().collect(Collectors.joining(" "));
    if (ip.onExit().join().exitValue() != 0) {
      throw new IOException("ip: " + said);
    }
  }

  @Override
  public void close() {
    holders.forEach(Process::destroyForcibly);
  }
}
