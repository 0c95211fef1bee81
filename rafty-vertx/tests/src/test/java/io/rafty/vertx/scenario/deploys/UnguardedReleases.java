package io.rafty.vertx.scenario.deploys;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Removed;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * Five releases of a shop, none of whose handlers checks {@code step.version()}. Each has its number as its version.
 *
 * <ol>
 *   <li>Moves streets to addresses with a backfill. Adds a field to a key and to an event, and adds a timer.
 *   <li>Moves points to balances with a migration.
 *   <li>Removes the streets and the backfill.
 *   <li>Removes the points and the migration.
 * </ol>
 */
final class UnguardedReleases {

  static final int LAST = 4;

  enum Action { MOVE, PRICE, EARN, FORGET, REMIND, ANNOUNCE }

  /** Returns the release whose handler has run. */
  record Act(long id, Action action, long subject) implements Command<Integer> {
  }

  record Ring(long id) implements Command<Void> {
  }

  @Since(1)
  record Chime(long id) implements Command<Void> {
  }

  record Ran(long id, int release) {
  }

  record Contents(Map<Long, String> addresses, Map<String, Long> prices, Map<Long, Long> credits, List<Long> reminded,
                  List<Ran> journal) {
  }

  record Read() implements Query<Contents> {
  }

  record Note(long id) {
  }

  record SignedNote(long id, @Since(1) String author) {
  }

  record Article(long number) {
  }

  record Offer(long number, @Since(1) String currency) {
  }

  record OnStreet(String street) {
  }

  record Moving(String street, @Since(1) Optional<String> address) {
  }

  @Removed("street")
  record AtAddress(@Since(1) Optional<String> address) {
  }

  /** What the handlers need of the state of each release. */
  interface Shop {

    List<Long> reminded();

    List<Ran> journal();

    Map<Long, Long> credits();

    void move(long customer, String address);

    Map<Long, String> addresses();

    void price(long article, long amount);

    Map<String, Long> priceList();
  }

  interface WithOffers extends Shop {

    Map<Offer, Long> prices();

    @Override
    default void price(long article, long amount) {
      prices().put(new Offer(article, "JPY"), amount);
    }

    @Override
    default Map<String, Long> priceList() {
      Map<String, Long> list = new TreeMap<>();
      prices().forEach((offer, amount) -> list.put(offer.number + offer.currency, amount));
      return list;
    }
  }

  interface WithBothFields extends WithOffers {

    Map<Long, Moving> customers();

    @Override
    default void move(long customer, String address) {
      Moving before = customers().getOrDefault(customer, new Moving("", Optional.empty()));
      customers().put(customer, new Moving(before.street, Optional.of(address)));
    }

    @Override
    default Map<Long, String> addresses() {
      Map<Long, String> addresses = new TreeMap<>();
      customers().forEach((id, customer) -> addresses.put(id, customer.address.orElse(customer.street)));
      return addresses;
    }
  }

  interface WithoutStreets extends WithOffers {

    Map<Long, AtAddress> customers();

    Map<Long, Long> balances();

    @Override
    default Map<Long, Long> credits() {
      return balances();
    }

    @Override
    default void move(long customer, String address) {
      customers().put(customer, new AtAddress(Optional.of(address)));
    }

    @Override
    default Map<Long, String> addresses() {
      Map<Long, String> addresses = new TreeMap<>();
      customers().forEach((id, customer) -> addresses.put(id, customer.address.orElse("lost")));
      return addresses;
    }
  }

  record Shop0(Map<Long, OnStreet> customers, Map<Article, Long> prices, Map<Long, Long> points, List<Long> reminded,
               List<Ran> journal) implements Shop {

    @Override
    public Map<Long, Long> credits() {
      return points;
    }

    @Override
    public void move(long customer, String address) {
      customers.put(customer, new OnStreet(address));
    }

    @Override
    public Map<Long, String> addresses() {
      Map<Long, String> addresses = new TreeMap<>();
      customers.forEach((id, customer) -> addresses.put(id, customer.street));
      return addresses;
    }

    @Override
    public void price(long article, long amount) {
      prices.put(new Article(article), amount);
    }

    @Override
    public Map<String, Long> priceList() {
      Map<String, Long> list = new TreeMap<>();
      prices.forEach((article, amount) -> list.put(Long.toString(article.number), amount));
      return list;
    }
  }

  record Shop1(Map<Long, Moving> customers, Map<Offer, Long> prices, Map<Long, Long> points, List<Long> reminded,
               List<Ran> journal) implements WithBothFields {

    @Override
    public Map<Long, Long> credits() {
      return points;
    }
  }

  record Shop2(Map<Long, Moving> customers, Map<Offer, Long> prices, Map<Long, Long> points, List<Long> reminded,
               List<Ran> journal, @Since(2) Map<Long, Long> balances) implements WithBothFields {

    @Override
    public Map<Long, Long> credits() {
      return balances;
    }
  }

  record Shop3(Map<Long, AtAddress> customers, Map<Offer, Long> prices, Map<Long, Long> points, List<Long> reminded,
               List<Ran> journal, @Since(2) Map<Long, Long> balances) implements WithoutStreets {
  }

  @Removed("points")
  record Shop4(Map<Long, AtAddress> customers, Map<Offer, Long> prices, List<Long> reminded, List<Ran> journal,
               @Since(2) Map<Long, Long> balances) implements WithoutStreets {
  }

  private final Set<String> consumed;

  /** The consumer of each release adds the id and the author of each event to {@code consumed}. */
  UnguardedReleases(Set<String> consumed) {
    this.consumed = consumed;
  }

  /** Returns a release. Its team may have forgotten to say which data it needs. */
  Service<?, ?> get(int release, boolean withFloor) {
    Service<?, ?> code = switch (release) {
      case 0 -> handlers(Service.create("shop", Shop0.class, Note.class), 0, Note::new)
        .consumer("notes", (note, key) -> consume(Long.toString(note.id)));
      case 1 -> withBackfill(signing(Shop1.class, 1));
      case 2 -> withBackfill(signing(Shop2.class, 2)).migration(2, shop -> shop.points.entrySet(),
        (shop, entry, step) -> shop.balances.put(entry.getKey(), entry.getValue()));
      case 3 -> signing(Shop3.class, 3).migration(2, shop -> shop.points.entrySet(),
        (shop, entry, step) -> shop.balances.put(entry.getKey(), entry.getValue()));
      default -> signing(Shop4.class, LAST);
    };
    return withFloor && release >= 3 ? code.requiresVersion(release == 3 ? 1 : 3) : code;
  }

  private static <S extends WithBothFields> Service<S, SignedNote> withBackfill(Service<S, SignedNote> code) {
    return code.backfill(1, WithBothFields::customers, (shop, entry, step) -> {
      if (entry.getValue().address.isEmpty()) {
        entry.setValue(new Moving(entry.getValue().street, Optional.of(entry.getValue().street)));
      }
    });
  }

  private <S extends Shop> Service<S, SignedNote> signing(Class<S> state, int release) {
    return handlers(Service.create("shop", state, SignedNote.class), release, id -> new SignedNote(id, " by Ann"))
      .command(Chime.class, (shop, chime, step) -> remind(shop, chime.id))
      .consumer("notes", (note, key) -> consume(note.id + note.author));
  }

  private static <S extends Shop, E> Service<S, E> handlers(Service<S, E> code, int release, LongFunction<E> note) {
    return code.version(release)
      .command(Act.class, (shop, act, step) -> {
        shop.journal().add(new Ran(act.id, release));
        switch (act.action) {
          case MOVE -> shop.move(act.subject, "house " + act.id);
          case PRICE -> shop.price(act.subject, act.id);
          case EARN -> shop.credits().merge(act.subject, act.id, Long::sum);
          case FORGET -> shop.credits().remove(act.subject);
          case REMIND -> step.schedule("reminder " + act.id, Duration.ofMillis(act.subject * 100),
            release == 0 ? new Ring(act.id) : new Chime(act.id));
          case ANNOUNCE -> step.emit(note.apply(act.id));
        }
        return release;
      })
      .command(Ring.class, (shop, ring, step) -> remind(shop, ring.id))
      .query(Read.class, (shop, read, now) -> new Contents(shop.addresses(), shop.priceList(), shop.credits(),
        shop.reminded().stream().sorted().toList(), shop.journal()));
  }

  private static Void remind(Shop shop, long id) {
    shop.reminded().add(id);
    return null;
  }

  private Future<Void> consume(String event) {
    consumed.add(event);
    return Future.succeededFuture();
  }
}
