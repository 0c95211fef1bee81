package io.rafty.vertx.input;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.internal.options.Addresses;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {

  @ParameterizedTest
  @CsvSource({"localhost:8081, true", "LOCALHOST:8081/raft, true", "127.0.0.1:1, true", "127.1:1, true",
    "[::1]:1, true", "0.0.0.0:8081, true", "[::]:1, true", "localhost, true", "localhost.example:1, false",
    "10.0.0.1:8081, false", "[fe80::1]:1, false", "my-localhost:1, false", "1, false", "'', false"})
  void addressesOfTheLocalMachineAreRecognized(String address, boolean here) {
    assertEquals(here, Addresses.isLocalEverywhere(address));
  }

  @ParameterizedTest
  @CsvSource({"Host1.Example:8081/groups/A, host1.example:8081/groups/A", "[FE80::1]:1, [fe80:0:0:0:0:0:0:1]:1",
    "Node-A, Node-A", "host:1, host:1", "'', ''"})
  void theCaseOfHostNamesIsIgnored(String address, String normal) {
    assertEquals(normal, Addresses.normal(address));
  }

  /** Servers of different releases compare hashes of the normalized form. */
  @ParameterizedTest
  @CsvSource({"[::]:1, [0:0:0:0:0:0:0:0]:1", "[2001:0DB8::]:1, [2001:db8:0:0:0:0:0:0]:1",
    "[::ffff:a00:1]:1, [0:0:0:0:0:ffff:a00:1]:1", "[::a00:1]:1, [0:0:0:0:0:0:a00:1]:1",
    "[1:2:3:4:5:6:7::]:1, [1:2:3:4:5:6:7:0]:1", "[::ffff:10.0.0.1]:1, [::ffff:10.0.0.1]:1",
    "[fe80::1%eth0]:1, [fe80::1%eth0]:1"})
  void theNormalizedFormOfIpv6IsStable(String address, String normal) {
    assertEquals(normal, Addresses.normal(address));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[:]:1", "[1::2::3]:1", "[12345::]:1", "[1:2:3]:1", "[1:2:3:4:5:6:7:8:9]:1"})
  void anInvalidIpv6AddressStaysAsWritten(String address) {
    assertEquals(address, Addresses.normal(address));
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1:1, localhost:1, true", "host.:01, host:1, true", "[::1]:1, [0:0:0:0:0:0:0:1]:1, true",
    "[::1]:1, 127.0.0.1:1, false", "127.0.0.2:1, localhost:1, false", "host:10, host:1, false", "h:0, h:00, true"})
  void addressesAreComparedByWhatTheyMean(String one, String other, boolean same) {
    assertEquals(same, Addresses.same(one, other));
  }

  @Test
  void twoSpellingsOfIpv6AreTheSameExactlyIfJavaSaysSo() throws UnknownHostException {
    RandomGenerator random = new SplittableRandom(1);
    for (int i = 0; i < 2000; i++) {
      int[] groups = random.ints(8, 0, 3).map(kind -> kind == 2 ? 0xa0 : 0).toArray();
      String one = spelled(groups, random);
      groups[random.nextInt(8)] = random.nextInt(2) * 0xa0;
      String other = spelled(groups, random);
      assertEquals(InetAddress.getByName(one).equals(InetAddress.getByName(other)),
        Addresses.same(one + ":1", other + ":1"), one + " and " + other);
    }
  }

  private static String spelled(int[] groups, RandomGenerator random) {
    String full = IntStream.of(groups).mapToObj(group ->
      String.format(Locale.ROOT, random.nextBoolean() ? "%x" : "%04X", group)).collect(Collectors.joining(":"));
    return "[" + (random.nextBoolean() ? full : full.replaceFirst("(^|:)0+(:0+)*(:|$)", "::")) + "]";
  }
}
