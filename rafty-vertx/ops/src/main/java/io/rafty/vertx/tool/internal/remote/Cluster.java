package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.util.ShellWord;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Reports;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonObject;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A running cluster, found through any of its servers. */
public final class Cluster {

  /** Once a useful server has answered, the others get this long: one that is frozen must not hold up a command. */
  private static final Duration STRAGGLERS = Duration.ofSeconds(2);

  /**
   * A server that has answered, with what it knows.
   *
   * @param leader  the id of the leader; empty if the server knows none, or does not run
   * @param isStarting true if its node is still reading its data; the note then has the progress
   * @param retired true if it has given way to another cluster: it counts only if no other server answers
   */
  record Contact(Server server, String id, boolean running, long term, String leader, Configuration members,
                 String note, boolean isStarting, boolean retired) {

    private static final Comparator<Contact> BEST_INFORMED = Comparator.comparing(Contact::running)
      .thenComparing(contact -> !contact.retired).thenComparing(Contact::isMember).thenComparing(Contact::inTouch)
      .thenComparing(Contact::term).thenComparing(contact -> contact.id.equals(contact.leader));

    private static Optional<Contact> of(Reply reply) {
      return reply.as(json -> new Contact(reply.server(), Objects.requireNonNull(json.getString("id")),
        json.getBoolean("running"), json.getLong("term"),
        json.getBoolean("running") && json.getValue("leader") instanceof String leader ? leader : "",
        configuration(json), String.valueOf(json.getValue(FixedLimits.STARTING, json.getValue("note"))),
        json.containsKey(FixedLimits.STARTING),
        Boolean.TRUE.equals(json.getValue(FixedLimits.RETIRED))));
    }

    private boolean isMember() {
      return members.member(id).isPresent();
    }

    boolean inTouch() {
      return isMember() && !leader.isEmpty();
    }

    /** Where a member may be. Servers know only each other's port for servers; that for clients is a guess. */
    private Stream<Server> placesOf(Member member) {
      boolean clientPort = members.member(id).map(Member::address).flatMap(PeerAddress::of).filter(own ->
        own.host().equals(server.address().host()) && own.port() != server.address().port()).isPresent();
      return PeerAddress.of(member.address()).stream().flatMap(at -> clientPort
        ? Stream.of(at, new PeerAddress(at.host(), server.address().port(), at.path())) : Stream.of(at))
        .map(server::at);
    }
  }

  private final List<Server> named;
  private final Duration timeout;
  private final Contact contact;
  private final List<Contact> answered;

  private Cluster(List<Server> named, Duration timeout, Contact contact, List<Contact> answered) {
    this.named = named;
    this.timeout = timeout;
    this.contact = contact;
    this.answered = answered;
  }

  /** Asks the named servers, and the members that they know if none of them is in touch with a leader. */
  static Cluster find(List<Server> named, Duration timeout) {
    List<Reply> replies = ask(named, "/status", timeout,
      reply -> Contact.of(reply).filter(found -> !found.retired).isPresent() || isUnrouted(reply));
    List<Contact> contacts = contacts(replies).toList();
    Contact best = contacts.stream().max(Contact.BEST_INFORMED).orElseThrow(() -> noContact(named, replies, timeout));
    List<Contact> joined = contacts.stream().filter(each -> !each.retired && !each.members.clusterId().isEmpty())
      .toList();
    for (Contact other : joined) {
      if (!other.members.clusterId().equals(joined.get(0).members.clusterId())) {
        throw new ToolException(ExitCode.USAGE, joined.get(0).server + " and " + other.server + " belong to different"
          + " clusters: name servers of one cluster in --servers or RAFTY_SERVERS. If they should be one, ask each"
          + " for its status");
      }
    }
    Cluster cluster = new Cluster(named, timeout, best, contacts);
    return best.inTouch() ? cluster : cluster.again();
  }

  /** This cluster, through the member that is best informed now. */
  Cluster again() {
    return new Cluster(named, timeout,
      search(contact.members.everybody(), Contact::running).max(Contact.BEST_INFORMED).orElse(contact), answered);
  }

  private Stream<Contact> search(List<Member> members, Predicate<Contact> useful) {
    Predicate<Contact> ours = found -> found.members.clusterId().equals(id());
    return contacts(ask(places(members), "/status", timeout,
      reply -> Contact.of(reply).filter(ours.and(useful)).isPresent())).filter(ours);
  }

  private List<Server> places(List<Member> members) {
    return Stream.concat(named.stream(), members.stream().flatMap(contact::placesOf)).distinct().toList();
  }

  private static Stream<Contact> contacts(List<Reply> replies) {
    return replies.stream().flatMap(reply -> Contact.of(reply).stream());
  }

  private static List<Reply> ask(List<Server> servers, String route, Duration timeout, Predicate<Reply> useful) {
    List<CompletableFuture<Reply>> replies = servers.stream().map(server -> server.get(route, timeout)).toList();
    CompletableFuture<Void> enough = CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new));
    replies.forEach(pending -> pending.thenAccept(reply -> {
      if (useful.test(reply)) {
        enough.completeOnTimeout(null, STRAGGLERS.toMillis(), TimeUnit.MILLISECONDS);
      }
    }));
    enough.join();
    return replies.stream().filter(CompletableFuture::isDone).map(CompletableFuture::join).toList();
  }

  private static boolean isUnrouted(Reply reply) {
    return reply instanceof Reply.Answer answer && answer.status() == 404;
  }

  /** Reports the most telling failure: a server that denies access says more than one that is down. */
  private static ToolException noContact(List<Server> named, List<Reply> replies, Duration timeout) {
    List<Server> unrouted = replies.stream().filter(Cluster::isUnrouted).map(Reply::server).toList();
    GroupList groups = GroupList.of(named, ask(unrouted, "/groups", timeout, reply -> true));
    if (!groups.leaders().isEmpty()) {
      return new HasGroups(unrouted, groups, timeout);
    }
    ToolException failure = Collections.max(replies, Comparator
      .comparing((Reply reply) -> reply.failure().code() == ExitCode.DENIED)
      .thenComparing(reply -> !(reply instanceof Reply.Silence none && none.cause() instanceof ConnectException)))
      .failure();
    return replies.size() == 1 ? failure
      : new ToolException(failure.code(), "tried " + replies.size() + " servers; " + failure.getMessage(), failure);
  }

  /** The named servers have groups, each a cluster of its own. */
  public static final class HasGroups extends ToolException {

    final List<Server> servers;

    /** The groups that some of these servers have deployed. */
    final List<String> names;

    /** The id of each group's leader; empty if it has none. */
    final Map<String, String> leaders;
    private final GroupList list;
    private final Duration timeout;

    private HasGroups(List<Server> servers, GroupList list, Duration timeout) {
      super(ExitCode.USAGE, servers.get(0) + " has groups: choose one, as in --group "
        + ShellWord.of(list.leaders().keySet().iterator().next()) + "; 'rafty status' lists them");
      this.servers = servers;
      this.names = List.copyOf(list.leaders().keySet());
      this.leaders = list.leaders();
      this.list = list;
      this.timeout = timeout;
    }

    /** All groups that exist, as far as the servers know. */
    public List<String> names() {
      return Stream.concat(names.stream(), list.absent().stream()).sorted().toList();
    }

    /** Why there may be groups that {@link #names()} lacks: a line for each server that may have some. */
    public List<String> doubts() {
      return list.unheard().stream().map(server -> server + " does not list its groups, and may have some that the"
        + " others do not know: start it, or leave it out of --servers").toList();
    }

    public Cluster cluster(String name) {
      try {
        return find(servers.stream().map(server -> server.group(name)).toList(), timeout);
      } catch (ToolException e) {
        throw !list.absent().contains(name) ? e : new ToolException(ExitCode.UNAVAILABLE, "the group exists, but no"
          + " responding server has deployed it: wait until one has, or add one to --servers", e);
      }
    }

    /**
     * Refuses ids that no group knows, since for them there would be nothing to do in any.
     *
     * @param orRemoved whether a former member counts, as when a removal is repeated
     */
    void mustKnow(List<String> ids, boolean orRemoved) {
      Set<String> known = new TreeSet<>();
      Optional<ToolException> unasked = Optional.empty();
      for (int i = 0; i < names.size() && !known.containsAll(ids); i++) {
        try {
          Configuration members = cluster(names.get(i)).read("/members", Cluster::configuration);
          members.everybody().forEach(member -> known.add(member.id()));
          members.removed().stream().filter(server -> orRemoved).forEach(server -> known.add(server.name()));
        } catch (ToolException e) {
          unasked = Optional.of(e);
        }
      }
      for (String id : ids) {
        if (!known.contains(id)) {
          throw new ToolException(unasked.map(ToolException::code).orElse(ExitCode.REFUSED), "'" + id + "' is a member"
            + " of no group" + unasked.map(e -> " that responds (" + e.getMessage() + ")").orElse("") + ": choose from "
            + String.join(", ", known) + ". Nothing was changed");
        }
      }
    }

    /** The same through a server that follows a leader: only its members show that a change is made already. */
    Cluster settled(String name) {
      Deadline deadline = new Deadline(timeout);
      do {
        Cluster cluster = cluster(name);
        if (cluster.contact.inTouch() && !cluster.members().joint()) {
          return cluster;
        }
      } while (deadline.allowsRetry());
      throw new ToolException(ExitCode.UNAVAILABLE, "the group has no leader, or its members are changing; see 'rafty"
        + " status --group " + ShellWord.of(name) + "'");
    }
  }

  public static Configuration configuration(JsonObject json) {
    return Configuration.fromBuffer(json.toBuffer());
  }

  String id() {
    return contact.members.clusterId();
  }

  Contact contact() {
    return contact;
  }

  /** The named servers that have answered with a note, apart from the contact. */
  List<Contact> othersWithNotes() {
    return answered.stream().filter(other -> !other.note.isEmpty() && !other.server.equals(contact.server)).toList();
  }

  Configuration members() {
    if (contact.members.members().isEmpty()) {
      throw new ToolException(ExitCode.UNAVAILABLE, "server '" + contact.id + "' at " + contact.server + " belongs to"
        + " no cluster yet (" + contact.note + "): wait, or name a member with --servers");
    }
    return contact.members;
  }

  Member member(String id) {
    return members().member(id).orElseThrow(() -> new ToolException(ExitCode.REFUSED, "'" + id + "' is not a member:"
      + " choose from " + members().everybody().stream().map(Member::id).collect(Collectors.joining(", "))));
  }

  /** The server of one of these members, for requests that servers do not forward. */
  public Server reach(List<Member> members) {
    Predicate<Contact> wanted = found -> members.stream().anyMatch(member -> member.id().equals(found.id));
    return wanted.test(contact) ? contact.server : search(members, wanted).filter(wanted).max(Contact.BEST_INFORMED)
      .orElseThrow(() -> new ToolException(ExitCode.UNAVAILABLE, "cannot reach "
        + members.stream().map(Reports::member).collect(Collectors.joining(" or "))
        + " from this machine. If it is running, add an address at which this machine reaches its port for clients to"
        + " --servers. Otherwise start it")).server;
  }

  /** The members that can take a snapshot. */
  public List<Member> withState() {
    return members().everybody().stream().filter(member -> !member.role().witnesses()).toList();
  }

  <T> T read(String route, Function<JsonObject, T> reader) {
    Reply reply = contact.server.get(route, timeout).join();
    return reply.as(reader).orElseThrow(reply::failure);
  }

  Configuration changeMembers(Map<String, String> add, List<String> remove, boolean force) {
    // The leader ignores an unknown id beside known ones, so a typing mistake would be reported as a removal.
    remove.forEach(this::member);
    MembershipChange change;
    try {
      change = new MembershipChange(add, remove, force);
    } catch (IllegalArgumentException e) {
      throw new ToolException(ExitCode.USAGE, e.getMessage(), e);
    }
    return change("/members", change.toJson(), Cluster::configuration, "members");
  }

  /**
   * Requests a change, which any member forwards to the leader. It is repeated only if it was certainly not made.
   *
   * @param check the command that shows whether the change was made
   */
  <T> T change(String route, JsonObject body, Function<JsonObject, T> reader, String check) {
    return outcome(post(route, StateMachines.UNNAMED, body.encode()), reader, check);
  }

  /** Sends a request for a state machine, and repeats it while it is rejected for a temporary reason. */
  Reply post(String route, String machine, String body) {
    Deadline deadline = new Deadline(timeout);
    Reply reply = contact.server.machine(machine).post(route, members().clusterId(), body, timeout);
    while (reply.temporary() && deadline.allowsRetry()) {
      reply = again().contact.server.machine(machine).post(route, id(), body, timeout);
    }
    return reply;
  }

  /**
   * Sends a request for a route that only some members may have. Goes on to the next member only if the request was
   * certainly not carried out.
   *
   * @return empty if no member that responds has the route
   */
  Optional<Reply> sendToAnyWithRoute(Function<Server, Reply> request) {
    Deadline deadline = new Deadline(timeout);
    Optional<Reply> reply = Optional.of(request.apply(contact.server)).filter(Cluster::hasRoute);
    boolean searchesAgain = reply.map(Reply::temporary).orElse(true);
    while (searchesAgain) {
      for (Contact other : search(withState(), Contact::running).sorted(Contact.BEST_INFORMED.reversed()).toList()) {
        Reply next = request.apply(other.server);
        reply = hasRoute(next) ? Optional.of(next) : reply;
        if (hasRoute(next) && (!next.temporary() || !deadline.allowsRetry())) {
          return reply;
        }
      }
      searchesAgain = reply.isPresent() && deadline.allowsRetry();
    }
    return reply;
  }

  private static boolean hasRoute(Reply reply) {
    return !(reply instanceof Reply.Answer answer && Set.of(404, 405, 501).contains(answer.status()));
  }

  /** Reads the reply to a change; {@code check} is as for {@link #change}. */
  static <T> T outcome(Reply reply, Function<JsonObject, T> reader, String check) {
    if (reply.rejected()) {
      throw reply.failure();
    }
    String why = reply.server() + (reply instanceof Reply.Answer answer
      ? ": " + answer.body().getValue("reason", "unexpected response " + answer.status()) : " did not respond");
    return reply.as(reader).orElseThrow(() -> new ToolException(ExitCode.UNKNOWN_OUTCOME, "the outcome is unknown ("
      + why + "): check with 'rafty " + check + "', and repeat the command if necessary"));
  }
}
