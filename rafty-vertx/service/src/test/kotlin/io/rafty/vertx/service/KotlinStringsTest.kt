@file:OptIn(kotlin.uuid.ExperimentalUuidApi::class, kotlin.time.ExperimentalTime::class)

package io.rafty.vertx.service

import com.fasterxml.jackson.annotation.JsonProperty
import io.rafty.vertx.service.internal.json.InvalidInputException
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

  private val form = HttpForm.create(Visit::class.java)
  private val diary = Service.create("diary", Diary::class.java)
    .command(Record::class.java) { diary, (visit), _ -> visit.id!!.also { diary.visits[it] = visit.at } }
    .query(All::class.java) { diary, _, _ -> diary.visits.values.toList() }

  @Test
  fun aBodyMayAlwaysUseEitherForm() {
    assertEquals(visit, form.body(asStrings))
    assertEquals(visit, form.body(asStored))
    assertEquals(Visit(visit.at, null), form.body("{'at':'2030-01-31T10:30:00.5+01:00'}"))
  }

  @Test
  fun anInvalidValueIsRejectedWithItsPath() {
    listOf("'yesterday'", "1", "true", "[]", "null", "{'epochSeconds':1,'nanosecondsOfSecond':2000000000}",
      "{'epochSeconds':1,'nanosecondsOfSecond':-1}").forEach {
      assertEquals("/at", assertThrows<InvalidInputException> { form.body("{'at':$it}") }.pointer())
    }
    assertEquals("/id",
      assertThrows<InvalidInputException> { form.body("{'at':'$time','id':'1-2-3-4-5'}") }.pointer())
  }

  @Test
  fun anInvalidInstantIsRejectedInANewCommandButStaysReadableOnceStored() {
    val json = "{'at':{'epochSeconds':1,'nanosecondsOfSecond':2000000000},'id':null}"

    assertThrows<InvalidInputException> { form.command(json) }
    assertEquals("{'at':'1970-01-01T00:00:03Z','id':null}",
      form.response(form.accepted(json)))
  }

  @Test
  fun onlyResponsesHaveStrings() {
    assertEquals(asStrings, form.response(visit))
    assertEquals(asStored, form.stored(visit))
  }

  @Test
  fun keysBecomeTheNamesOfAnObject() {
    val visits = Visits(mapOf(visit.id!! to listOf(visit.at)), 1)
    val json = "{'byId':{'$id':['$time']},'after':1}"
    val ofVisits = HttpForm.create(Visits::class.java)

    assertEquals(json, ofVisits.response(visits))
    assertEquals(visits, ofVisits.body(json))
    assertEquals(visits, ofVisits.body(ofVisits.stored(visits)))
    assertEquals("{'by_id':{'$id':'$time'}}",
      HttpForm.create(Renamed::class.java).response(Renamed(mapOf(visit.id to visit.at))))
  }

  @Test
  fun aWholeResultIsAStringToo() {
    val replica = Replica(diary).apply { request(Record(visit)) }

    assertEquals("['$time']",
      HttpForm.text(diary.outputOf(All).forHttp(diary.answerTo(All).encode(replica.read(All)))))
    assertEquals("'$id'", HttpForm.text(diary.outputOf(Record(visit)).forHttp(replica.commit(Record(visit)).result())))
  }

  @Test
  fun theResultOfARouteHasStringsToo() {
    val vertx = Vertx.vertx()
    try {
      val json = diary.routeSerializers().encodeResponse(mapOf(visit.id to visit), diary.newAnswer(null), vertx)
      assertEquals("{'$id':$asStrings}", HttpForm.text(json))
    } finally {
      vertx.close().await()
    }
  }
}
