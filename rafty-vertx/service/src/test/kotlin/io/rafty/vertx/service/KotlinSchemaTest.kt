package io.rafty.vertx.service

import io.rafty.vertx.internal.spi.CommandHandlerOutcome
import io.vertx.core.buffer.Buffer
import io.vertx.core.json.JsonObject
import java.time.Instant
import java.time.LocalDate
import java.util.Optional
import java.util.UUID
import kotlin.time.Duration
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertNotEquals
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test

/** Deploys that change the default or the Kotlin type of a stored property. Each class is one version of a booking. */
class KotlinSchemaTest {

  data object Run : Command<Unit>

  data class Prefs(val language: String = "en", val allergies: MutableList<String> = mutableListOf())

  @JvmInline
  value class Stay(val length: Duration)

  @JvmInline
  value class Name(val text: String)

  data class First(val guest: String)
  data class FirstHotel(val all: MutableList<First>)

  data class Filled(val guest: String, @Since(1) val meals: List<String> = listOf("breakfast"))
  data class FilledHotel(val all: MutableList<Filled>)

  data class DeeplyFilled(val guest: String, @Since(1) val prefs: Prefs = Prefs("en", mutableListOf("nuts")))
  data class DeeplyFilledHotel(val all: MutableList<DeeplyFilled>)

  data class Nested(val guest: String, @Since(1) val prefs: Prefs = Prefs())
  data class NestedHotel(val all: MutableList<Nested>)

  data class Random(val guest: String, @Since(1) val code: UUID = UUID.randomUUID())
  data class RandomHotel(val all: MutableList<Random>)

  data class Derived(val guest: String, @Since(1) val login: String = guest.uppercase())
  data class DerivedHotel(val all: MutableList<Derived>)

  data class Validated(val guest: String, @Since(1) val currency: String = "EUR") {
    init {
      require(guest.length > 2)
    }
  }
  data class ValidatedHotel(val all: MutableList<Validated>)

  data class Timed(val guest: String, val created: Instant)
  data class TimedHotel(val all: MutableList<Timed>)

  data class Euros(val guest: String, @Since(1) val currency: String = "EUR")
  data class EurosHotel(val all: MutableList<Euros>)

  data class Dollars(val guest: String, @Since(1) val currency: String = "USD")
  data class DollarsHotel(val all: MutableList<Dollars>)

  data class NoCurrency(val guest: String, @Since(1) val currency: String)
  data class NoCurrencyHotel(val all: MutableList<NoCurrency>)

  data class Dated(val guest: String, @Since(1) val seen: LocalDate = today)
  data class DatedHotel(val all: MutableList<Dated>)

  data class Few(val guest: String, @Since(1) val beds: Int = 2)
  data class FewHotel(val all: MutableList<Few>)

  data class Wide(val guest: String, @Since(1) val beds: Double = 2.0)
  data class WideHotel(val all: MutableList<Wide>)

  data class OfLong(val value: Long)
  data class OfLongHotel(val all: MutableList<OfLong>)

  data class OfDuration(val value: Duration)
  data class OfDurationHotel(val all: MutableList<OfDuration>)

  data class OfStay(val value: Stay)
  data class OfStayHotel(val all: MutableList<OfStay>)

  data class OfULong(val value: ULong)
  data class OfULongHotel(val all: MutableList<OfULong>)

  data class OfUInt(val value: UInt)
  data class OfUIntHotel(val all: MutableList<OfUInt>)

  data class UIntsHotel(val value: MutableList<UInt>)
  data class ULongsHotel(val value: MutableList<ULong>)

  data class OfText(val value: String)
  data class OfTextHotel(val all: MutableList<OfText>)

  data class OfName(val value: Name)
  data class OfNameHotel(val all: MutableList<OfName>)

  data class OfNullable(val value: String?)
  data class OfNullableHotel(val all: MutableList<OfNullable>)

  data class OfOptional(val value: Optional<String>)
  data class OfOptionalHotel(val all: MutableList<OfOptional>)

  data class NullsHotel(val value: MutableMap<String, List<String?>>)
  data class NoNullsHotel(val value: MutableMap<String, List<String>>)

  data class KotlinItemsHotel(val items: MutableList<String>, val notes: MutableList<List<String>>)

  companion object {
    var today: LocalDate = LocalDate.of(2030, 1, 1)
  }

  /** The snapshot and the entries after it, which each deploy replays. */
  private var snapshot: Buffer? = null
  private val log = mutableListOf<(Replica<*>) -> Unit>()

  private inline fun <reified S : Any> code(version: Int = 0, noinline handler: (S) -> Unit = {}): Service<S, Void> =
    Service.create("hotel", S::class.java).version(version).command(Run::class.java) { hotel, _, _ -> handler(hotel) }

  private fun <S : Any> start(service: Service<S, Void>): Replica<S> {
    val server = Replica(service)
    snapshot?.let { server.restore(it) }
    log.forEach { it(server) }
    server.machine.caughtUp()
    return server
  }

  /** Starts the code, and records its schema and version as a leader does. */
  private fun <S : Any> deploy(service: Service<S, Void>, withFacts: Boolean = true): Replica<S> {
    val server = start(service)
    assertEquals("", conflict(server))
    val schema: JsonObject = if (withFacts) server.machine.schema() else server.schemaWithoutFacts()
    log += {
      it.machine.applyUpgradeRecord(schema)
      it.machine.versionReached(service.version())
    }
    log.last()(server)
    return server
  }

  private fun run(server: Replica<*>) {
    val outcome: CommandHandlerOutcome = server.commit(Run)
    assertEquals(Optional.empty<Any>(), outcome.refusal())
    log += { it.apply(outcome) }
  }

  private fun takeSnapshot(server: Replica<*>) {
    snapshot = server.snapshot()
    log.clear()
  }

  private fun book(withFacts: Boolean = true) = run(deploy(code<FirstHotel> { it.all += First("ann") }, withFacts))

  private fun conflict(server: Replica<*>) = server.machine.incompatibility().map { it.message }.orElse("")!!

  private fun assertContains(text: String, vararg parts: String) = assertTrue(parts.all { it in text }, text)

  private fun assertRejected(service: Service<out Any, Void>, vararg parts: String) =
    assertContains(conflict(start(service)), *parts)

  private fun assertChange(before: Service<out Any, Void>, after: Service<out Any, Void>, vararg rejection: String) {
    log.clear()
    deploy(before)
    if (rejection.isEmpty()) assertEquals("", conflict(start(after))) else assertRejected(after, *rejection)
  }

  data class WarnedHotel(val holder: Cell<Long?>, val first: Cell<First>, val last: Cell<First>)

  data class CuredHotel(val holder: Cell<Long?> = Cell.of(0L), val first: Cell<First?>,
                        val last: Cell<java.util.Optional<First>>)

  data class RetypedHotel(val holder: Cell<Long>, val first: Cell<First?>, val last: Cell<First?>)

  @Test
  fun theAdviceAboutCellsCanBeFollowedInARunningService() {
    assertEquals(3, HiddenValuesTest.refusal { code<WarnedHotel>().newMachine() }.size)
    // f0f00534 starts this code, and only warns
    val released = Replica(code<WarnedHotel>(), TransactionalServiceStateMachine(code<WarnedHotel>()))
    released.machine.caughtUp()
    log += { it.machine.applyUpgradeRecord(released.machine.schema()) }
    assertRejected(code<RetypedHotel>(), "holder")
    assertEquals("", conflict(start(code<CuredHotel>())))
  }

  @Test
  fun aNewFieldNeedsAValueThatOldDataCanUse() {
    book()
    assertRejected(code<FilledHotel>(), "Filled.meals", "begin empty")
    assertRejected(code<DeeplyFilledHotel>(), "DeeplyFilled.prefs", "begin empty")
    assertRejected(code<RandomHotel>(), "Random.code", "not constant")
    assertRejected(code<TimedHotel>(), "Timed.created", "Optional", "nullable")
  }

  @Test
  fun aDefaultWithEmptyNestedCollectionsCanBeFilledLater() {
    book()
    val service = code<NestedHotel> { it.all[0].prefs.allergies += "nuts" }
    val leader = deploy(service)
    assertEquals(Nested("ann"), leader.state().all[0])
    val earlier = leader.snapshot()
    run(leader)
    val expected = Nested("ann", Prefs("en", mutableListOf("nuts")))
    val restoredEarlier = Replica(service).restore(earlier).also(log.last())
    listOf(leader, start(service), leader.restored(), restoredEarlier).forEach {
      assertEquals(expected, it.state().all[0])
    }
  }

  @Test
  fun aDefaultThatDependsOnArgumentsOrCannotBeEvaluatedIsUnknown() {
    book()
    assertEquals("", conflict(start(code<DerivedHotel>())))
    assertContains(deploy(code<ValidatedHotel>()).machine.schemaStatus().facts().warnings().single(), "be checked")
    assertEquals("", conflict(start(code<DollarsHotel>(2))))
  }

  @Test
  fun aFieldThatATypeHasAlwaysHadIsNotChecked() {
    deploy(code<RandomHotel>())
    assertEquals(listOf<String>(), deploy(code<RandomHotel>(2)).machine.schemaStatus().facts().warnings())
    log.clear()
    run(deploy(code<EurosHotel> { it.all += Euros("ann") }))
    assertEquals("", conflict(deploy(code<DollarsHotel>(2))))
  }

  @Test
  fun aChangedDefaultIsRejectedWithANewVersionUntilASnapshotHasTheField() {
    book()
    val euros = deploy(code<EurosHotel>())
    assertRejected(code<DollarsHotel>(2), "Dollars.currency", "EUR", "USD", "rafty snapshot")
    assertRejected(code<NoCurrencyHotel>(2), "NoCurrency.currency")
    takeSnapshot(euros)
    assertEquals(Dollars("ann", "EUR"), deploy(code<DollarsHotel>(2)).state().all[0])
  }

  @Test
  fun aDefaultThatChangesByItselfIsRejectedAtTheNextStartUntilASnapshotHasTheField() {
    book()
    val first = deploy(code<DatedHotel>())
    val recorded = today.toString()
    today = today.plusDays(1)
    first.machine.caughtUp()
    assertEquals("", conflict(first), "a running server is not stopped")
    assertRejected(code<DatedHotel>(), "Dated.seen", "was \"$recorded\"")
    takeSnapshot(first)
    val restarted = start(code<DatedHotel>())
    assertEquals("", conflict(restarted))
    assertTrue(restarted.machine.schemaStatus().isRecorded, "the id does not depend on the value")
  }

  @Test
  fun aChangedDefaultIsRejectedWithoutANewVersionAndTheRecordedValueStartsAgain() {
    book()
    deploy(code<EurosHotel>())
    assertRejected(code<DollarsHotel>(), "Dollars.currency", "was \"EUR\"", "constant default")
    assertEquals(Euros("ann", "EUR"), deploy(code<EurosHotel>()).state().all[0])
  }

  @Test
  fun aServerThatReplaysTheWholeLogAfterAChangeOfADefaultRejectsIt() {
    book()
    val euros = deploy(code<EurosHotel>())
    val wholeLog = log.toList()
    takeSnapshot(euros)
    deploy(code<DollarsHotel>(2))
    snapshot = null
    log.addAll(0, wholeLog)
    assertRejected(code<DollarsHotel>(2), "was \"EUR\"")
  }

  @Test
  fun aDefaultThatReadsAClockIsRejectedIfItHasAdvancedWhileTheServerStarted() {
    book()
    log.add(0) { today = today.plusDays(1) }
    assertRejected(code<DatedHotel>(), "Dated.seen", "not constant")
  }

  @Test
  fun aWiderTypeDoesNotChangeADefault() {
    book()
    deploy(code<FewHotel>())
    assertEquals("", conflict(deploy(code<WideHotel>(2))))
  }

  @Test
  fun aSchemaWithoutFactsCausesOnlyAWarning() {
    book(withFacts = false)
    deploy(code<RandomHotel>(), withFacts = false)
    val upgraded = deploy(code<RandomHotel>())
    assertContains(upgraded.machine.schemaStatus().facts().warnings().single(), "Random.code")
    assertEquals("", conflict(start(code<RandomHotel>())))
  }

  @Test
  fun aFieldThatWasAddedDuringADowngradeOfTheLibraryIsNotRejectedLater() {
    book()
    val schema = Replica(code<TimedHotel>()).schemaWithoutFacts()
    log += { it.machine.applyUpgradeRecord(schema) }
    deploy(code<TimedHotel>())
    assertEquals("", conflict(start(code<TimedHotel>())))
  }

  @Test
  fun aTypeThatWasNarrowedDuringADowngradeOfTheLibraryIsNotRejectedLater() {
    deploy(code<OfNullableHotel>())
    log += { it.machine.applyUpgradeRecord(JsonObject()) }
    deploy(code<OfTextHotel>())
    assertEquals("", conflict(start(code<OfTextHotel>())))
  }

  @Test
  fun aTypeThatReinterpretsNumbersIsRejected() {
    assertChange(code<OfLongHotel>(), code<OfDurationHotel>(), "OfDuration.value", "kotlin.time.Duration")
    assertChange(code<OfDurationHotel>(), code<OfLongHotel>(), "OfLong.value", "plain number")
    assertChange(code<OfLongHotel>(), code<OfStayHotel>(), "OfStay.value")
    assertChange(code<OfLongHotel>(), code<OfULongHotel>(), "kotlin.ULong")
    assertChange(code<OfUIntHotel>(), code<OfULongHotel>(), "kotlin.UInt")
    assertChange(code<OfUIntHotel>(), code<OfLongHotel>(), "kotlin.UInt")
    assertChange(code<UIntsHotel>(), code<ULongsHotel>(), "ULongsHotel.value")
    assertChange(code<OfDurationHotel>(), code<OfStayHotel>())
    assertChange(code<OfTextHotel>(), code<OfNameHotel>())
  }

  @Test
  fun aTypeThatNoLongerAllowsNullIsRejected() {
    assertChange(code<OfNullableHotel>(), code<OfTextHotel>(), "OfText.value", "null")
    assertChange(code<OfNullableHotel>(), code<OfNameHotel>(), "OfName.value", "null")
    assertChange(code<NullsHotel>(), code<NoNullsHotel>(), "NoNullsHotel.value", "null")
    assertChange(code<OfNullableHotel>(), code<OfOptionalHotel>())
    assertChange(code<OfTextHotel>(), code<OfNullableHotel>())
    assertContains(start(code<OfNullableHotel>()).machine.schemaStatus().unversioned().orElse(""), "OfNullable.value")
  }

  @Test
  fun aRecordCanBeRewrittenAsADataClassAndBack() {
    val record = deploy(code<ChangedTypesTest.Plain>())
    val rewritten = deploy(code<KotlinItemsHotel>())
    assertNotEquals(record.machine.schemaStatus().id(), rewritten.machine.schemaStatus().id())
    assertEquals(Optional.empty<String>(), start(code<ChangedTypesTest.Plain>()).machine.schemaStatus().unversioned())
    deploy(code<ChangedTypesTest.Plain>())
  }
}
