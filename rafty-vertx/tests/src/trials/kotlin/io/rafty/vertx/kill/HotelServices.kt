package io.rafty.vertx.kill

import io.rafty.vertx.kill.Hotel.All
import io.rafty.vertx.kill.Hotel.Book
import io.rafty.vertx.kill.Hotel.Contents
import io.rafty.vertx.kill.Hotel.Edition
import io.rafty.vertx.kill.Hotel.FirstPayment
import io.rafty.vertx.kill.Hotel.FirstRoom
import io.rafty.vertx.kill.Hotel.Hurry
import io.rafty.vertx.kill.Hotel.Open
import io.rafty.vertx.kill.Hotel.Payment
import io.rafty.vertx.kill.Hotel.Room
import io.rafty.vertx.kill.Hotel.Visited
import io.rafty.vertx.service.Cell
import io.rafty.vertx.service.Service
import io.rafty.vertx.service.Since
import java.time.Instant
import java.util.UUID
import java.util.function.Function

/** Creates the service of each edition of [Hotel]. It also runs on c534df7c, so it uses only that release's API. */
class HotelServices : Function<Edition, Service<*, Visited>> {

  /** The default is not constant, but this type has always had the field. */
  data class Guest(val price: Long, val reference: UUID = UUID.randomUUID())

  /** The first edition stores no card, because the servers would give each such card different codes later. */
  data class FirstCard(val guest: String)

  /** The default is not constant, and the field was added to an existing type. */
  data class Card(val guest: String, @Since(1) val code: UUID = UUID.randomUUID())

  data class FirstState(val guests: MutableMap<String, Guest>, val cards: MutableMap<String, FirstCard>,
                        val payments: MutableMap<String, FirstPayment>, val rooms: MutableMap<Int, FirstRoom>,
                        val hurries: Cell<Boolean>)

  data class MigratedState(val guests: MutableMap<String, Guest>, val cards: MutableMap<String, Card>,
                           val payments: MutableMap<String, FirstPayment>, val rooms: MutableMap<Int, FirstRoom>,
                           val hurries: Cell<Boolean>)

  data class State(val guests: MutableMap<String, Guest>, val cards: MutableMap<String, Card>,
                   val payments: MutableMap<String, Payment>, val rooms: MutableMap<Int, Room>,
                   val hurries: Cell<Boolean>)

  override fun apply(edition: Edition): Service<*, Visited> = when (edition) {
    Edition.FIRST -> first()
    Edition.MIGRATED -> migrated()
    Edition.CURRENT -> current()
    Edition.LATE_MIGRATION -> current().migration(2, { it.payments.entries }) { _, entry, _ ->
      entry.setValue(Payment(0, Instant.EPOCH))
    }
  }

  private fun first() = Service.create("hotel", FirstState::class.java, Visited::class.java)
    .command(Open::class.java) { state, open, _ ->
      repeat(open.rooms) { state.rooms[it] = FirstRoom(it) }
      null
    }
    .command(Book::class.java) { state, book, _ ->
      val guest = Guest(book.euros)
      state.guests[book.name] = guest
      state.payments[book.name] = FirstPayment(book.euros)
      "${book.euros} ${guest.price} ${guest.reference}"
    }

  private fun migrated() = Service.create("hotel", MigratedState::class.java, Visited::class.java)
    .migration(1, { it.guests.entries }) { _, entry, _ -> convertToCents(entry) }
    .command(Book::class.java) { state, book, _ ->
      val guest = Guest(100 * book.euros)
      val card = Card(book.name)
      state.guests[book.name] = guest
      state.cards[book.name] = card
      state.payments[book.name] = FirstPayment(book.euros)
      "${book.euros} ${guest.price} ${guest.reference} ${card.code}"
    }

  private fun current() = Service.create("hotel", State::class.java, Visited::class.java)
    .migration(1, { it.guests.entries }) { _, entry, _ -> convertToCents(entry) }
    .backfill(3, { it.rooms }) { state, entry, step ->
      entry.setValue(Room(entry.key, entry.value.visits + 1))
      if (!state.hurries.get()) {
        step.emit(Visited(entry.key))
      }
    }
    .command(Book::class.java) { state, book, _ ->
      state.guests[book.name] = Guest(100 * book.euros)
      state.cards[book.name] = Card(book.name)
      state.payments[book.name] = Payment(book.euros, Instant.ofEpochSecond(book.euros))
      line(state, book.name)
    }
    .command(Hurry::class.java) { state, _, _ ->
      state.hurries.set(true)
      null
    }
    .query(All::class.java) { state, _, _ ->
      Contents(state.guests.keys.associateWith { line(state, it) }, state.rooms.values.map { it.visits },
        Service.isBackfilled(state.rooms, 3))
    }

  private fun convertToCents(entry: MutableMap.MutableEntry<String, Guest>) {
    entry.setValue(entry.value.copy(price = 100 * entry.value.price))
  }

  private fun line(state: State, name: String): String {
    val guest = state.guests.getValue(name)
    val payment = state.payments.getValue(name)
    return "${payment.euros} ${guest.price} ${guest.reference} ${state.cards[name]?.code} ${payment.paidAt}"
  }
}
