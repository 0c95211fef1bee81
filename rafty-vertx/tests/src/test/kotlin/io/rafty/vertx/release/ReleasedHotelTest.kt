package io.rafty.vertx.release

import io.rafty.vertx.ExpectSevere
import io.rafty.vertx.RaftVerticle
import io.rafty.vertx.StateMachine
import io.rafty.vertx.Waiting.answer
import io.rafty.vertx.Waiting.until
import io.rafty.vertx.release.Hotel.Card
import io.rafty.vertx.release.Hotel.Guest
import io.rafty.vertx.release.Hotel.Room
import io.rafty.vertx.release.Hotel.Visited
import io.rafty.vertx.service.Service
import io.rafty.vertx.service.Since
import io.rafty.vertx.service.internal.loop.TransactionalMachine
import io.vertx.core.Future
import io.vertx.core.json.JsonArray
import io.vertx.core.json.JsonObject
import java.nio.file.Path
import java.time.Instant
import java.util.UUID
import java.util.concurrent.ConcurrentHashMap
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.io.TempDir
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource

private const val LATE_MIGRATION = "has the number 2, but the cluster has reached version 3 without it"
private const val CHANGED_DEFAULT = "GermanGuest.language"
private const val RANDOM_DEFAULT = "KeyedRoom.key"

/**
 * Opens the data of [Hotel], whose backfill is running and whose consumer is behind. The fixture of c534df7c is as that
 * release has left it, without recorded migrations and defaults. The fixture of f0f00534 is the same data after that
 * release has run on it. There, servers 1 and 2 have these facts in their snapshots. Server 3 has them only in its log,
 * because its snapshot is of version 1. The backup is of version 0.
 */
@Tag("full")
internal class ReleasedHotelTest {

  data class GermanGuest(val price: Long, val reference: UUID = UUID.randomUUID(),
                         @Since(3) val language: String = "de")

  data class GermanState(val guests: MutableMap<String, GermanGuest>, val cards: MutableMap<String, Card>,
                         val payments: MutableMap<String, HotelPayment>, val rooms: MutableMap<Int, Room>)

  data class KeyedRoom(val number: Int, @Since(3) val visits: Int = 0, @Since(4) val key: UUID = UUID.randomUUID())

  data class KeyedState(val guests: MutableMap<String, Guest>, val cards: MutableMap<String, Card>,
                        val payments: MutableMap<String, HotelPayment>, val rooms: MutableMap<Int, KeyedRoom>)

  @TempDir
  private lateinit var folder: Path

  private val data get() = folder.resolve("hotel")
  private val threeServers = JsonArray.of(1, 2, 3)

  @ParameterizedTest
  @ValueSource(strings = ["c534df7c", "f0f00534"])
  @ExpectSevere(LATE_MIGRATION)
  fun theDataOpensWholeAndThenALateMigrationIsRejected(release: String) {
    Fixtures.unpack(release, "hotel", folder)
    assertOpensWhole(threeServers, Fixtures.contents(release, "hotel"))
    cluster(withLateMigration(), threeServers).use { it.assertRejection(LATE_MIGRATION, listOf(0, 1, 2)) }
  }

  /** The second start has recorded facts, while the server's snapshot is still that of the backup. */
  @Test
  fun theOldestBackupIsRestoredAndMigrated() {
    Fixtures.unpack("c534df7c", "hotel-backup", folder)
    ReleasedDataTest.restore(folder.resolve("hotel.backup"), data)
    assertOpensWhole(JsonArray.of(1), Fixtures.contents("c534df7c", "hotel-backup"))
  }

  @Test
  @ExpectSevere(LATE_MIGRATION)
  fun theRecordedMigrationsAreKnownAtTheFirstStart() {
    assertRejectedAtFirstStart(withLateMigration(), LATE_MIGRATION, listOf(0, 1, 2))
  }

  /** Without recorded facts, such a field would only cause a warning. */
  @Test
  @ExpectSevere(RANDOM_DEFAULT)
  fun aNewFieldWithARandomDefaultIsRejectedAtTheFirstStart() {
    val service = Service.create("hotel", KeyedState::class.java, Visited::class.java)
      .requiresVersion(1).backfill(Hotel.VERSION, { it.rooms }) { _, _, _ -> }
    assertRejectedAtFirstStart(service, RANDOM_DEFAULT, listOf(0, 1, 2))
  }

  /** Only the snapshot of server 3 predates the field, so only that server needs its default. */
  @Test
  @ExpectSevere(CHANGED_DEFAULT)
  fun theRecordedDefaultIsKnownAtTheFirstStart() {
    val service = Service.create("hotel", GermanState::class.java, Visited::class.java).version(Hotel.VERSION + 1)
      .requiresVersion(1).backfill(Hotel.VERSION, { it.rooms }) { _, _, _ -> }
    assertRejectedAtFirstStart(service, CHANGED_DEFAULT, listOf(2))
  }

  private fun withLateMigration() = Hotel.service().migration(2, { it.payments.entries }) { _, entry, _ ->
    entry.setValue(HotelPayment(0, Instant.EPOCH))
  }

  private fun assertRejectedAtFirstStart(service: Service<*, Visited>, reason: String, servers: List<Int>) {
    Fixtures.unpack("f0f00534", "hotel", folder)
    cluster(service, threeServers).use { it.assertRejection(reason, servers) }
  }

  /** The first start finishes the backfill and the consumer's backlog. Each start adds a booking. */
  private fun assertOpensWhole(ports: JsonArray, contents: JsonObject) {
    val bookings = contents.getJsonObject("bookings").map.mapValues { it.value as String }.toMutableMap()
    val handled = ConcurrentHashMap.newKeySet<Int>()
    val service = Hotel.service().consumer(Hotel.CONSUMER) { event, _ ->
      handled.add(event.room)
      Future.succeededFuture<Void>()
    }
    repeat(2) { start ->
      val machines = mutableListOf<StateMachine>()
      cluster(service, ports, machines).use { cluster ->
        cluster.start()
        until("the recorded schema") { machines.all { (it as TransactionalMachine).schemaStatus().isRecorded } }
        val nodes = List(cluster.size()) { service.on(cluster.node(it, "")) }
        for (node in nodes) {
          until("the end of the backfill") { answer { node.read(Hotel.All) }.backfilled }
          assertEquals(Hotel.Contents(bookings, List(Hotel.ROOMS) { 1 }, true), answer { node.read(Hotel.All) })
        }
        until("the event of the last room") { Hotel.ROOMS - 1 in handled }
        assertEquals(listOf<Int>(), (contents.getInteger("firstUnhandledRoom")..<Hotel.ROOMS) - handled, "lost events")
        bookings["start-$start"] = answer { nodes.last().request(Hotel.Book("start-$start", 7)) }
        cluster.awaitAgreement()
      }
    }
  }

  /** Each server adds its state machine to `machines` when it starts. */
  private fun cluster(service: Service<*, Visited>, ports: JsonArray,
                      machines: MutableList<StateMachine> = mutableListOf()) =
    StoredCluster({ RaftVerticle.create(it, service.newMachine().also(machines::add)) }, data, ports)
}
