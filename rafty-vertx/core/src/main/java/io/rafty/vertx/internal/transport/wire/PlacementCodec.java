package io.rafty.vertx.internal.transport.wire;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.JoinRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Encodes a server's zone and read-replica flag in messages, which have no fields for them. This placement is added as
 * a marked element to a list in which it is harmless: the peers of a join request, which no receiver uses, or the
 * removed servers of a configuration, where it matches no server.
 *
 * <p>A configuration that an earlier release has stored may contain such an element. So the element carries the term of
 * its message in the incarnation field, and is valid only in a message of that term.
 */
final class PlacementCodec {

  private static final String MARK = "\0";
  private static final String READ_REPLICA = MARK + "r";
  private static final String OTHER = MARK + "-";

  /** The place of one server. */
  record Placement(String zone, boolean readReplica) {

    private static final Placement NONE = new Placement("", false);

    private static Placement of(String marked) {
      return new Placement(marked.substring(OTHER.length()), marked.startsWith(READ_REPLICA));
    }
  }

  private PlacementCodec() {
  }

  private static String marked(String zone, boolean readReplica) {
    return (readReplica ? READ_REPLICA : OTHER) + zone;
  }

  private static boolean isMarked(String text) {
    return text.startsWith(READ_REPLICA) || text.startsWith(OTHER);
  }

  static List<String> peersWithPlacement(JoinRequest request) {
    return request.zone().isEmpty() && !request.readReplica() ? request.peers()
      : Stream.concat(request.peers().stream(), Stream.of(marked(request.zone(), request.readReplica()))).toList();
  }

  static List<String> peersAmong(List<String> received) {
    return endsMarked(received) ? received.subList(0, received.size() - 1) : received;
  }

  static Placement among(List<String> received) {
    return endsMarked(received) ? Placement.of(received.get(received.size() - 1)) : Placement.NONE;
  }

  private static boolean endsMarked(List<String> peers) {
    return !peers.isEmpty() && isMarked(peers.get(peers.size() - 1));
  }

  /** The placements come first, because a leader drops the first removed servers when the list is too long. */
  static List<ServerId> removedWithPlacements(Configuration configuration, long term) {
    List<ServerId> all = new ArrayList<>();
    for (Member member : configuration.everybody()) {
      if (!member.zone().isEmpty() || member.readReplica()) {
        all.add(new ServerId(marked(member.zone(), member.readReplica()) + MARK + member.id(), stamp(term)));
      }
    }
    all.addAll(configuration.removed());
    return all;
  }

  private static long stamp(long term) {
    return term & ServerId.LARGEST_INCARNATION;
  }

  /** A configuration as it was received, with the placements moved to their members. */
  static Configuration restored(Configuration received, long term) {
    if (received.removed().isEmpty()) {
      return received;
    }
    Map<String, Placement> found = new HashMap<>();
    for (ServerId each : received.removed()) {
      int end = each.name().indexOf(MARK, OTHER.length());
      if (isMarked(each.name()) && end > 0 && each.incarnation() == stamp(term)) {
        found.putIfAbsent(each.name().substring(end + 1), Placement.of(each.name().substring(0, end)));
      }
    }
    return new Configuration(received.clusterId(), placed(received.members(), found),
      placed(received.outgoing(), found), received.skipped(),
      received.removed().stream().filter(each -> !isMarked(each.name())).toList());
  }

  private static List<Member> placed(List<Member> members, Map<String, Placement> found) {
    return members.stream().map(member -> {
      Placement placement = found.getOrDefault(member.id(), Placement.NONE);
      return member.placed(placement.zone(), placement.readReplica());
    }).toList();
  }
}
