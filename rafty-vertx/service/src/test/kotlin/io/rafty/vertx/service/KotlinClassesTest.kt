package io.rafty.vertx.service

import com.fasterxml.jackson.annotation.JsonIgnore
import com.fasterxml.jackson.annotation.JsonProperty
import io.rafty.vertx.service.internal.json.StrictRequestValidator
import io.rafty.vertx.service.internal.json.Json
import io.rafty.vertx.service.internal.json.TypeSerializer
import io.vertx.core.buffer.Buffer
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertNull
import org.junit.jupiter.api.Assertions.assertSame
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

/** A service of classes as Kotlin programmers write them. */
class KotlinClassesTest {

  // tag::kotlin[]
  data class Order(val id: Long, val customer: String, val note: String?, val tags: Set<String> = emptySet())

  data class Shop(val orders: MutableMap<Long, Order>, val byCustomer: MutableMap<String, MutableSet<Long>>)

  data class Place(val customer: String, val note: String?, val tags: Set<String> = emptySet()) : Command<Order>

  data class Find(val id: Long) : Query<Order?>

  val service: Service<Shop, Void> = Service.create("shop", Shop::class.java)
    .command(Place::class.java) { shop, place, step ->
      val order = Order(step.newId(), place.customer, place.note, place.tags)
      shop.orders[order.id] = order
      shop.byCustomer.getOrPut(order.customer) { mutableSetOf() }.add(order.id)
      order
    }
    .query(Find::class.java) { shop, find, _ -> shop.orders[find.id] }
  // end::kotlin[]

  @JvmInline
  value class Sku(val code: String)

  sealed class Status {
    data object Open : Status()

    data class Shipped(val sku: Sku, val more: List<Status>) : Status()
  }

  data class Page<T>(val items: List<T>, @JsonProperty("next_page") val next: Int?, @get:JsonIgnore val secret: String)

  data object Statuses : Query<Page<Status>>

  data object Clear : Command<Unit>

  data class Weighted(val name: String, @Since(1) val weight: Int = 1) : Command<Unit>

  data class Unweighted(val name: String)

  data class Before(val all: MutableList<Unweighted>)

  data class After(val all: MutableList<Weighted> = mutableListOf(), @Since(1) val count: Cell<Int> = Cell.of(0))

  private fun body(json: String): Any = Json.decodeInput(service.commandSerializer().of(Place::class.java),
    Buffer.buffer(json), 0, TypeSerializer.View.HTTP, StrictRequestValidator.ofCommand())

  data class Label(val customer: String, val hasNote: Boolean)

  data class Count(val text: String) : Query<List<Long>>

  @Test
  fun indexesTakePropertiesNullsAndDataClasses() {
    val byNote = Index.on("note", Shop::orders, Order::note).unique()
    val byTag = Index.onEach("tag", Shop::orders, Order::tags)
    val byLabel = Index.on("label", Shop::orders) { Label(it.customer, it.note != null) }
    val replica = Replica(service.index(byNote).index(byTag).index(byLabel).query(Count::class.java) { shop, count, _ ->
      listOf(byNote.all(shop).count(), byTag.find(shop, count.text).count(),
        byLabel.find(shop, Label("ann", true)).first().get().id)
    })
    replica.request(Place("ann", null, setOf("b", "a")))
    replica.request(Place("ann", "fragile", setOf("a")))

    assertEquals(409, replica.commit(Place("bob", "fragile")).refusal().get().status())
    assertEquals(listOf(1L, 2L, 2L), replica.restored().read(Count("a")))
  }

  @Test
  fun dataClassesWithNullsAndKotlinCollectionsSurviveASnapshot() {
    val replica = Replica(service)
    val first = replica.request(Place("ann", null, setOf("b", "a")))
    replica.request(Place("ann", "fragile"))
    val restored = replica.restored()

    assertEquals(first, restored.read(Find(1)))
    assertNull(restored.read(Find(3)))
    assertEquals(mapOf("ann" to setOf(1L, 2L)), restored.state().byCustomer)
  }

  @Test
  fun aBodyMayLeaveOutWhatIsNullableOrHasADefault() {
    assertEquals(Place("ann", null), body("""{"customer":"ann"}"""))
    assertEquals("'/customer' is missing", assertThrows<IllegalArgumentException> { body("{}") }.message)
  }

  @Test
  fun sealedClassesObjectsGenericsAndAnnotationsWork() {
    val page = Page(listOf(Status.Open, Status.Shipped(Sku("a"), listOf(Status.Open))), null, "private")
    val more = service.query(Statuses::class.java) { _, _, _ -> page }
      .command(Clear::class.java) { shop, _, _ -> shop.orders.clear() }
    val stored = more.answerTo(Statuses).encode(page)

    assertEquals(page, more.answerTo(Statuses).decode(stored))
    assertEquals("""{"items":[{"Open":{}},{"Shipped":{"sku":"a","more":[{"Open":{}}]}}],"next_page":null}""",
      more.outputOf(Statuses).forHttp(stored).toString())
    assertSame(Unit, Replica(more).request(Clear))
    assertTrue(more.outputOf(Clear).isVoid)
  }

  @Test
  fun aNewFieldHasItsDefaultInOldData() {
    val old = Replica(Service.create("a", Before::class.java)
      .command(Clear::class.java) { state, _, _ -> state.all += Unweighted("old") })
    old.request(Clear)
    val next = Replica(Service.create("a", After::class.java)
      .command(Weighted::class.java) { state, weighted, _ -> state.all += weighted }).restore(old.snapshot())
    next.machine.versionReached(1)
    next.request(Weighted("zero", 0))
    next.request(Weighted("default"))

    assertEquals(listOf(1, 0, 1), next.restored().state().all.map { it.weight })
  }

  data class Tag(val name: String, @Since(1) val color: String? = "grey", @Since(1) val title: String = name.trim())

  data class Tags(val all: MutableList<Tag>, @Since(1) val count: Cell<Int> = Cell.of(0))

  @Test
  fun beforeItsVersionANewFieldCanBeStoredOnlyWithItsDefault() {
    val tags = ScriptedService.of(Tags::class.java)
    tags.run { state, _ -> state.all += Tag(" a") }
    for (tag in listOf(Tag("b", color = null), Tag("b", color = ""), Tag("b").copy(name = "c"))) {
      assertEquals("upgrade", tags.attempt { state, _ -> state.all += tag }.rejection().get().overloadCause())
    }
    assertEquals(listOf(Tag(" a")), tags.follower.state().all)
  }

  data class Assignable(var count: Int)

  data class WithBody(val name: String) {
    val tags = mutableListOf<String>()
  }

  data class HasAssignable(val all: List<Assignable>)

  data class HasBody(val all: List<WithBody>)

  data class HasInitial(val credit: Cell<Int> = Cell.of(100))

  sealed class Payment(val amount: Int) {
    class Card(amount: Int) : Payment(amount)
  }

  sealed class OpenPayment(open val amount: Int) {
    data class Card(override val amount: Int) : OpenPayment(amount)
  }

  data class Cached(val name: String, @Transient val length: Int = 0)

  class WithoutVal(val name: String, @Suppress("UNUSED_PARAMETER") length: Int)

  @Test
  fun aParameterThatIsNotStoredGetsTheAdviceForItsCause() {
    mapOf(Payment::class.java to "with override val", Cached::class.java to "it is @Transient",
      WithoutVal::class.java to "stored: declare it with val").forEach { (type, words) ->
      val message = assertThrows<IllegalArgumentException> { HttpForm.create(type) }.message!!
      assertTrue(words in message, message)
    }
    assertEquals(OpenPayment.Card(3), HttpForm.create(OpenPayment::class.java).body("{'Card':{'amount':3}}"))
  }

  @Test
  fun whatWouldBeLostIsRefusedAtOnce() {
    mapOf(HasAssignable::class.java to "only val", HasBody::class.java to "'tags'",
      HasInitial::class.java to "begin empty").forEach { (state, words) ->
      val message = assertThrows<IllegalArgumentException> { Service.create("a", state) }.message!!
      assertTrue(words in message, message)
    }
  }
}
