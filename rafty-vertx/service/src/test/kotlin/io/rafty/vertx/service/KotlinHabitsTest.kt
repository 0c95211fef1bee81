package io.rafty.vertx.service

import com.fasterxml.jackson.annotation.JsonCreator
import com.fasterxml.jackson.annotation.JsonProperty
import io.rafty.vertx.service.HiddenValuesTest.assertNames
import io.rafty.vertx.service.HiddenValuesTest.refusal
import jakarta.validation.constraints.Min
import java.time.Instant
import java.util.Optional
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Test

typealias Basket = MutableList<String>

/** The habits of Kotlin programmers are errors only if they are mistakes. */
class KotlinHabitsTest {

  @JvmInline
  value class Token(private val text: String)

  data class Account(val name: String, @param:JsonProperty("password_hash") private val hash: String,
                     private val token: Token)

  data class Session(@kotlinx.serialization.Transient val id: String = "")

  data class Cured(val name: String,
                   @field:JsonProperty(access = JsonProperty.Access.WRITE_ONLY) private val hash: Token)

  data class Ordinary(val isPaid: Boolean, val isbn: String, internal val count: UInt, @JvmField val open: Int,
                      val token: Token, val tokens: List<Token>, val stay: Duration, val pause: Duration?,
                      val pair: Pair<String, Int>)

  class Masked(private val card: String) {
    fun getCard() = "****" + card.takeLast(4)
  }

  private fun <T : Any> response(value: T) = HttpForm.create(value.javaClass).response(value)

  @Test
  fun aPrivatePropertyIsShownOnlyThroughAGetter() {
    assertEquals("{'name':'ann'}", response(Account("ann", "h", Token("t"))))
    assertEquals("{'card':'****4444'}", response(Masked("4111222233334444")))
  }

  @Test
  fun theTransientOfKotlinxIsAnError() {
    assertNames(refusal { HttpForm.create(Session::class.java) }, "Session.id")
  }

  @Test
  fun theCureHidesThePropertyOnlyInResponses() {
    val form = HttpForm.create(Cured::class.java)

    assertNames(form.service().warnings())
    assertEquals(Cured("ann", Token("h")), form.body("{'name':'ann','hash':'h'}"))
    assertEquals("{'name':'ann'}", form.response(Cured("ann", Token("h"))))
  }

  @Test
  fun ordinaryPropertiesHideNothing() {
    assertEquals("{'isPaid':true,'isbn':'1','count':4294967295,'open':3,'token':'a','tokens':[{'text':'b'}]," +
      "'stay':'PT4S','pause':{'rawValue':'PT5S'},'pair':{'first':'a','second':1}}",
      response(Ordinary(true, "1", UInt.MAX_VALUE, 3, Token("a"), listOf(Token("b")), 4.seconds, 5.seconds, "a" to 1)))
  }

  class Email private constructor(val address: String)

  class Allowed @JsonCreator private constructor(val address: String)

  class Bean {
    var nights = 0
  }

  data class Order(val email: Email, val allowed: Allowed, val bean: Bean, private val token: Token,
                   var note: String) : Command<Unit>

  @Test
  fun aBodyBypassesNeitherAPrivateConstructorNorASetter() {
    val service = Service.create("a", HttpForm.State::class.java).command(Order::class.java) { _, _, _ -> }

    assertNames(refusal { service.newMachine() }, "private constructor of ${Email::class.java.name}", "Bean.nights")
  }

  data class Book(@field:Min(1) val nights: Int, @get:Min(1) val beds: Int, @param:Min(1) val guests: Int,
                  var token: Token) : Command<Unit>

  @Test
  fun aConstraintOnAParameterIsNamedEvenWithAValidator() {
    val service = Service.create("a", HttpForm.State::class.java).command(Book::class.java) { _, _, _ -> }

    assertNames(refusal { service.newMachine() }, "Book.nights", "Book.beds", "Book.guests")
    assertNames(refusal { service.validator { }.newMachine() }, "Book.guests")
  }

  @JvmInline
  value class Cents(@field:Min(1) val value: Long)

  @JvmInline
  value class Pieces(@param:Min(1) val value: Int)

  @JvmInline
  value class Seat(@get:Min(1) val value: Int)

  data class Buy(val price: Cents, val pieces: Pieces, val seats: List<Seat>, val count: UInt,
                 val stay: Duration) : Command<Unit>

  @Test
  fun aConstraintInAValueClassIsNamedUnlessAValidatorCanSeeIt() {
    val service = Service.create("a", HttpForm.State::class.java).command(Buy::class.java) { _, _, _ -> }

    assertNames(refusal { service.newMachine() }, "Cents. Replace", "Pieces. Replace", "Seat. Replace")
    assertNames(refusal { service.validator { }.newMachine() }, "Cents. Replace", "Pieces. Replace")
  }

  data class Prefs(val language: String)

  data class Nested(val note: Cell<String?>)

  data class Room(val prefs: Cell<Prefs>, @Since(1) val price: Cell<Long?>)

  data class Contradictions(val holder: Cell<Long?>, val prefs: Cell<Prefs>, val nested: Nested,
                            val rooms: MutableList<Room>)

  data class Consistent(val count: Cell<Long>, val time: Cell<Instant?>, val holder: Cell<Optional<Long>>,
                        val prefs: Cell<Prefs?>, val names: Cell<List<String?>>, val zero: Cell<Long?> = Cell.of(0L))

  @Test
  fun aCellWhoseInitialValueContradictsItsTypeIsNamed() {
    assertNames(refusal { Service.create("a", Contradictions::class.java).newMachine() },
      "Contradictions.holder has a nullable", "Contradictions.prefs starts as null", "Nested.note", "Room.price")
    Service.create("a", Consistent::class.java).newMachine()
  }

  class Target(val text: String)

  data class Hook(val target: Target, val retries: Int = 3)

  data class Hooks(val all: MutableList<Hook>)

  @Test
  fun noFailureOfACodecForAMadeUpValueFailsTheStart() {
    for (thrown in listOf(java.io.IOException(), NotImplementedError(), StackOverflowError(), Throwable())) {
      val parserThrows = ValueCodec.create(Target::class.java, Target::text) { throw thrown }
      val formatThrows = ValueCodec.create(Target::class.java, { throw thrown }, ::Target)
      for (codec in listOf(parserThrows, formatThrows)) {
        val service = Service.create("a", Hooks::class.java, Void::class.java, codec)

        assertEquals(listOf<Hook>(), Replica(service).restore(Replica(service).snapshot()).state().all)
      }
    }
  }

  @JvmInline
  value class Guests(val names: List<String>)

  data class Stay(val paid: Boolean, val extras: List<String>?, val rooms: Map<String, Set<Int>>, val guests: Guests)

  data class Cart(val paid: Boolean, val items: Basket?)

  data class Trip(val paid: Boolean, val carts: List<Cart>)

  data class Hotel(val stays: MutableList<Stay>, val carts: MutableList<Cart>, val trips: MutableList<Trip>,
                   val tags: MutableMap<Int, List<String>>, val baskets: MutableMap<Int, MutableList<String>>)

  private val hotel = ScriptedService.of(Hotel::class.java)

  private fun failuresOf(handler: (Hotel) -> Unit) =
    listOfNotNull(hotel.attempt { state, _ -> handler(state) }.refusal().orElse(null)?.message)

  @Test
  fun copyMayShareAReadOnlyCollection() {
    val stay = Stay(false, listOf("wifi").map { it }, mapOf("a" to setOf(1, 2), "b" to setOf(3, 4)),
      Guests(listOf("ann") + "bob"))

    assertNames(failuresOf { it.stays += listOf(stay, stay.copy(paid = true)) })
    assertNames(failuresOf { it.stays += it.stays[0].copy(paid = true) })
    assertNames(failuresOf { it.tags[1] = stay.extras!! })
    assertNames(failuresOf { it.tags[2] = it.tags.getValue(1) })
    assertNames(failuresOf { assertEquals(listOf(stay, stay.copy(paid = true), stay.copy(paid = true)), it.stays) })
  }

  @Test
  fun sharingAMutableCollectionIsStillAMistake() {
    hotel.run {
      it.carts += Cart(false, mutableListOf("a"))
      it.trips += Trip(false, listOf(Cart(false, mutableListOf("a"))))
      it.baskets[1] = mutableListOf("a")
    }

    assertNames(failuresOf { it.carts += it.carts[0].copy(paid = true) }, "Cart.items")
    assertNames(failuresOf { it.trips += it.trips[0].copy(paid = true) }, "Trip.carts")
    assertNames(failuresOf { it.baskets[2] = it.baskets.getValue(1) }, "Hotel.baskets")
  }
}
