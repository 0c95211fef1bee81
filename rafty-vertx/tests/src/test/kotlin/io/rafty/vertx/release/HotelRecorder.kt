package io.rafty.vertx.release

import io.rafty.vertx.RaftVerticle
import io.rafty.vertx.StateMachine
import io.rafty.vertx.Waiting.answer
import io.rafty.vertx.Waiting.until
import io.rafty.vertx.release.Hotel.Book
import io.rafty.vertx.release.Hotel.Card
import io.rafty.vertx.release.Hotel.Visited
import io.rafty.vertx.service.Command
import io.rafty.vertx.service.Service
import io.rafty.vertx.service.loop.TransactionalMachine
import io.vertx.core.Future
import io.vertx.core.Promise
import io.vertx.core.buffer.Buffer
import io.vertx.core.http.HttpMethod
import io.vertx.core.json.JsonArray
import io.vertx.core.json.JsonObject
import java.nio.file.Files
import java.nio.file.Path
import java.util.UUID
import java.util.concurrent.atomic.AtomicInteger

/**
 * Writes the fixtures of [Hotel]. Its arguments are a release and an empty folder, and the library of that release must
 * be on the class path. c534df7c deploys three versions of the service. Any other release runs on what c534df7c left.
 */
internal object HotelRecorder {

  private const val FIRST_RELEASE = "c534df7c"
  private const val BOOKINGS = 4
  /** A backfill waits while its events fill a quarter of the backlog, so a stalled consumer keeps it running. */
  private const val KEPT_EVENT_BYTES = 2L shl 10
  private const val ROOMS_PER_RELEASE = 40
  private val PORTS = JsonArray.of(1, 2, 3)
  private val machines = mutableListOf<StateMachine>()

  data class Open(val rooms: Int) : Command<Unit>

  data class FirstGuest(val price: Long, val reference: UUID = UUID.randomUUID())

  data class FirstCard(val guest: String)

  data class FirstPayment(val euros: Long)

  data class FirstRoom(val number: Int)

  /** The first version stores no card, because the servers would give each such card different codes later. */
  data class FirstState(val guests: MutableMap<String, FirstGuest>, val cards: MutableMap<String, FirstCard>,
                        val payments: MutableMap<String, FirstPayment>, val rooms: MutableMap<Int, FirstRoom>)

  data class MigratedState(val guests: MutableMap<String, FirstGuest>, val cards: MutableMap<String, Card>,
                           val payments: MutableMap<String, FirstPayment>, val rooms: MutableMap<Int, FirstRoom>)

  /** Both old versions answer a booking with the line that version 3 must show for it. */
  private fun first() = Service.create("hotel", FirstState::class.java, Visited::class.java)
    .command(Open::class.java) { state, open, _ -> repeat(open.rooms) { state.rooms[it] = FirstRoom(it) } }
    .command(Book::class.java) { state, book, _ ->
      val guest = FirstGuest(book.euros)
      state.guests[book.name] = guest
      state.payments[book.name] = FirstPayment(book.euros)
      "${book.euros} ${100 * guest.price} ${guest.reference} null null en"
    }

  private fun migrated() = Service.create("hotel", MigratedState::class.java, Visited::class.java)
    .migration(1, { it.guests.entries }) { _, entry, _ ->
      entry.setValue(entry.value.copy(price = 100 * entry.value.price))
    }
    .command(Book::class.java) { state, book, _ ->
      val guest = FirstGuest(100 * book.euros)
      val card = Card(book.name)
      state.guests[book.name] = guest
      state.cards[book.name] = card
      state.payments[book.name] = FirstPayment(book.euros)
      "${book.euros} ${guest.price} ${guest.reference} ${card.code} null en"
    }

  @JvmStatic
  fun main(args: Array<String>) {
    val release = args[0]
    val folder = Path.of(args[1], "hotel")
    val contents = if (release == FIRST_RELEASE) runOldVersions(folder) else {
      Fixtures.unpack(FIRST_RELEASE, "hotel", folder.parent)
      Fixtures.contents(FIRST_RELEASE, "hotel")
    }
    val stalledAt = contents.getInteger("firstUnhandledRoom") + ROOMS_PER_RELEASE
    val delivered = AtomicInteger()
    val service = Hotel.service().keepChanges(KEPT_EVENT_BYTES).consumer(Hotel.CONSUMER) { event, _ ->
      delivered.set(event.room)
      if (event.room < stalledAt) Future.succeededFuture<Void>() else Promise.promise<Void>().future()
    }
    deploy(service, folder) { cluster ->
      until("the event of room $stalledAt") { delivered.get() == stalledAt }
      book(service, cluster, contents)
      if (release != FIRST_RELEASE) {
        until("the recorded facts") { machines.all { (it as TransactionalMachine).schemaStatus().facts().areRecorded } }
        listOf(0, 1).forEach { cluster.snapshot(it, "") }
        book(service, cluster, contents)
      }
      val visited = answer { service.on(cluster.node(0, "")).read(Hotel.All) }.visits.sum()
      check(visited < Hotel.ROOMS) { "the backfill has ended too early" }
      cluster.awaitAgreement()
      Fixtures.add(release, "hotel", folder, contents.put("firstUnhandledRoom", stalledAt).put("visitedRooms", visited))
    }
  }

  /** Leaves the random defaults in each snapshot, and payments without `paidAt` in each snapshot and log. */
  private fun runOldVersions(folder: Path): JsonObject {
    val contents = JsonObject.of("bookings", JsonObject(), "firstUnhandledRoom", 0, "visitedRooms", 0)
    val first = first()
    deploy(first, folder) { cluster ->
      answer { first.on(cluster.node(0, "")).request(Open(Hotel.ROOMS)) }
      book(first, cluster, contents)
      val backup = cluster.ask(0, HttpMethod.GET, "/backup", Buffer.buffer(), mapOf()).body().bytes
      Fixtures.add(FIRST_RELEASE, "hotel-backup", Files.write(folder.resolveSibling("hotel.backup"), backup), contents)
    }
    val migrated = migrated()
    deploy(migrated, folder) { cluster ->
      book(migrated, cluster, contents)
      repeat(cluster.size()) { cluster.snapshot(it, "") }
      book(migrated, cluster, contents)
    }
    return contents
  }

  private fun deploy(service: Service<*, Visited>, folder: Path, work: (StoredCluster) -> Unit) =
    StoredCluster({ RaftVerticle.create(it, service.newMachine().also(machines::add)) }, folder, PORTS).use { cluster ->
      cluster.start()
      until("the version of the service") {
        answer { service.on(cluster.node(0, "")).reachedVersion() } == service.version()
      }
      work(cluster)
    }

  private fun book(service: Service<*, Visited>, cluster: StoredCluster, contents: JsonObject) {
    val bookings = contents.getJsonObject("bookings")
    repeat(BOOKINGS) {
      val book = Book("guest-${bookings.size() + 1}", bookings.size() + 1L)
      bookings.put(book.name, answer { service.on(cluster.node(0, "")).request(book) })
    }
    cluster.awaitAgreement()
  }
}
