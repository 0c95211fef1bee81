@file:OptIn(kotlin.uuid.ExperimentalUuidApi::class, kotlin.time.ExperimentalTime::class)

package io.rafty.vertx.service

import com.fasterxml.jackson.annotation.JsonProperty
import io.rafty.vertx.service.HiddenValuesTest.assertNames
import io.rafty.vertx.service.json.InvalidInputException
import io.vertx.core.Vertx
import kotlin.time.Instant
import kotlin.uuid.Uuid
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

/** Kotlin's Instant and Uuid are strings in HTTP, and keep their stored form. */
class KotlinStringsTest {

  data class Visit(val at: Instant, val id: Uuid?)

  data class Visits(val byId: Map<Uuid, List<Instant>>, val after: Int)

  data class Renamed(@JsonProperty("by_id") val byId: Map<Uuid, Instant>)

  data class Diary(val visits: MutableMap<Uuid, Instant>)

  data class Record(val visit: Visit) : Command<Uuid>

  data object All : Query<List<Instant>>

  private val time = "2030-01-31T09:30:00.500Z"
  private val id = "f23e4567-e89b-12d3-a456-426614174000"
  private val visit = Visit(Instant.parse(time), Uuid.parse(id))
  private val asStrings = "{'at':'$time','id':'$id'}"
  private val asStored = "{'at':{'epochSeconds':1896082200,'nanosecondsOfSecond':500000000}," +
    "'id':{'mostSignificantBits':-991278555388505389,'leastSignificantBits':-6605018797301088256}}"

  private val released = HttpForm.create(Visit::class.java)
  private val diary = Service.create("diary", Diary::class.java)
    .command(Record::class.java) { diary, (visit), _ -> visit.id!!.also { diary.visits[it] = visit.at } }
    .query(All::class.java) { diary, _, _ -> diary.visits.values.toList() }

  private fun <T : Any> withStrings(type: Class<T>) =
    HttpForm(type, HttpForm.create(type).service().kotlinTypesAsStrings())

  @Test
  fun aBodyMayAlwaysUseEitherForm() {
    for (form in listOf(released, withStrings(Visit::class.java))) {
      assertEquals(visit, form.body(asStrings))
      assertEquals(visit, form.body(asStored))
    }
    assertEquals(Visit(visit.at, null), released.body("{'at':'2030-01-31T10:30:00.5+01:00'}"))
  }

  @Test
  fun anInvalidValueIsRejectedWithItsPath() {
    listOf("'yesterday'", "1", "true", "[]", "null", "{'epochSeconds':1,'nanosecondsOfSecond':2000000000}",
      "{'epochSeconds':1,'nanosecondsOfSecond':-1}").forEach {
      assertEquals("/at", assertThrows<InvalidInputException> { released.body("{'at':$it}") }.pointer())
    }
    assertEquals("/id",
      assertThrows<InvalidInputException> { released.body("{'at':'$time','id':'1-2-3-4-5'}") }.pointer())
  }

  @Test
  fun anInvalidInstantIsRejectedInANewCommandButStaysReadableOnceStored() {
    val json = "{'at':{'epochSeconds':1,'nanosecondsOfSecond':2000000000},'id':null}"

    assertThrows<InvalidInputException> { released.command(json) }
    assertEquals("{'at':'1970-01-01T00:00:03Z','id':null}",
      withStrings(Visit::class.java).response(released.accepted(json)))
  }

  @Test
  fun onlyResponsesChangeAndOnlyOnRequest() {
    val form = withStrings(Visit::class.java)

    assertEquals(asStored, released.response(visit))
    assertEquals(asStrings, form.response(visit))
    assertEquals(asStored, released.stored(visit))
    assertEquals(asStored, form.stored(visit))
  }

  @Test
  fun keysBecomeTheNamesOfAnObject() {
    val visits = Visits(mapOf(visit.id!! to listOf(visit.at)), 1)
    val json = "{'byId':{'$id':['$time']},'after':1}"
    val before = HttpForm.create(Visits::class.java)

    assertEquals(json, withStrings(Visits::class.java).response(visits))
    assertEquals(visits, before.body(json))
    assertEquals(visits, withStrings(Visits::class.java).body(before.response(visits)))
    assertEquals("{'by_id':{'$id':'$time'}}",
      withStrings(Renamed::class.java).response(Renamed(mapOf(visit.id to visit.at))))
  }

  @Test
  fun theLineNeedsNoMigrationAndAppliesToEarlierHandlers() {
    val before = Replica(diary).apply { request(Record(visit)) }
    val service = diary.kotlinTypesAsStrings()
    val after = Replica(service).restore(before.snapshot())

    assertEquals(before.machine.schema(), after.machine.schema())
    assertEquals("['$time']",
      HttpForm.text(service.outputOf(All).forHttp(service.answerTo(All).encode(after.read(All)))))
    assertEquals("'$id'", HttpForm.text(service.outputOf(Record(visit)).forHttp(after.commit(Record(visit)).result())))
  }

  @Test
  fun theResultOfARouteHasStringsToo() {
    val service = diary.kotlinTypesAsStrings()
    val vertx = Vertx.vertx()
    try {
      val json = service.routeSerializers().encodeResponse(mapOf(visit.id to visit), service.newAnswer(null), vertx)
      assertEquals("{'$id':$asStrings}", HttpForm.text(json))
    } finally {
      vertx.close().await()
    }
  }

  @Test
  fun aWarningNamesTheFieldAndTheLine() {
    assertNames(released.service().warnings(), "Visit.at. For the usual string, add .kotlinTypesAsStrings()",
      "Visit.id")
    assertNames(diary.warnings(), "the result of ${Record::class.java.name}", "the result of ${All::class.java.name}")
    assertNames(diary.kotlinTypesAsStrings().warnings())
    assertNames(Service.create("a", Diary::class.java, Instant::class.java,
      ValueCodec.create(Instant::class.java, Instant::toString) { Instant.parse(it) }).warnings())
  }
}
