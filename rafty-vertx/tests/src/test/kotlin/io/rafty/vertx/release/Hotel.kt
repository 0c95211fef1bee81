package io.rafty.vertx.release

import io.rafty.vertx.service.Command
import io.rafty.vertx.service.Query
import io.rafty.vertx.service.Service
import io.rafty.vertx.service.Since
import java.time.Instant
import java.util.UUID

/**
 * A service that was changed in ways that only c534df7c and earlier releases accept. Version 1 has added a field with a
 * random default, and has converted the prices to cents in a migration. Version 3 has added a backfill, and an
 * `Instant` without `@Since`. Released data contains the names of these types and fields, so do not rename them.
 */
internal object Hotel {

  const val ROOMS = 1_000
  const val VERSION = 3
  const val CONSUMER = "housekeeping"

  /** The default of `reference` is not constant, but this type has always had that field. */
  data class Guest(val price: Long, val reference: UUID = UUID.randomUUID(), @Since(3) val language: String = "en")

  /** The default is not constant, and the field was added to an existing type. */
  data class Card(val guest: String, @Since(1) val code: UUID = UUID.randomUUID())

  data class State(val guests: MutableMap<String, Guest>, val cards: MutableMap<String, Card>,
                   val payments: MutableMap<String, HotelPayment>, val rooms: MutableMap<Int, Room>)

  /** The backfill counts its visits, so that a skipped or repeated entry shows. */
  data class Room(val number: Int, @Since(3) val visits: Int = 0)

  /** The event of the backfill. */
  data class Visited(val room: Int)

  /** Adds a guest, a card and a payment, and returns their stored fields as one line. */
  data class Book(val name: String, val euros: Long) : Command<String>

  /** The line of each booking by its name, and the visits of each room. */
  data class Contents(val bookings: Map<String, String>, val visits: List<Int>, val backfilled: Boolean)

  data object All : Query<Contents>

  /** Returns the code of version 3, without its consumer. */
  fun service(): Service<State, Visited> = Service.create("hotel", State::class.java, Visited::class.java)
    .migration(1, { it.guests.entries }) { _, entry, _ ->
      entry.setValue(entry.value.copy(price = 100 * entry.value.price))
    }
    .backfill(VERSION, { it.rooms }) { _, entry, step ->
      entry.setValue(Room(entry.key, entry.value.visits + 1))
      step.emit(Visited(entry.key))
    }
    .command(Book::class.java) { state, book, _ ->
      state.guests[book.name] = Guest(100 * book.euros)
      state.cards[book.name] = Card(book.name)
      state.payments[book.name] = HotelPayment(book.euros, Instant.ofEpochSecond(book.euros))
      line(state, book.name)
    }
    .query(All::class.java) { state, _, _ ->
      Contents(state.guests.keys.associateWith { line(state, it) }, state.rooms.values.map { it.visits },
        Service.isBackfilled(state.rooms, VERSION))
    }

  private fun line(state: State, name: String): String {
    val guest = state.guests.getValue(name)
    val payment = state.payments.getValue(name)
    return "${payment.euros} ${guest.price} ${guest.reference} ${state.cards[name]?.code} ${payment.paidAt}" +
      " ${guest.language}"
  }
}
