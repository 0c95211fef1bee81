package io.rafty.vertx.scenario.deploys

import io.rafty.vertx.Simulated
import io.rafty.vertx.scenario.Shops
import io.rafty.vertx.service.Service
import io.rafty.vertx.service.Since
import java.util.UUID
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

/** The part of [SchemaDaysTest] that needs Kotlin: mistakes with defaults, nullable types and value classes. */
@Simulated
@Tag("full")
internal class KotlinDeploysTest {

  data class Line(val item: String, val note: String?, val wait: Long)

  data class Shop(val lines: MutableList<Line>)

  data class RandomLine(val item: String, val note: String?, val wait: Long,
                        @Since(1) val tag: String = UUID.randomUUID().toString())

  data class RandomShop(val lines: MutableList<RandomLine>)

  data class OldLine(val item: String, val note: String?, val wait: Long, @Since(1) val tag: String = "old")

  data class OldShop(val lines: MutableList<OldLine>)

  data class NewLine(val item: String, val note: String?, val wait: Long, @Since(1) val tag: String = "new")

  data class NewShop(val lines: MutableList<NewLine>)

  data class FilledLine(val item: String, val note: String?, val wait: Long,
                        @Since(1) val tags: MutableList<String> = mutableListOf("tag"))

  data class FilledShop(val lines: MutableList<FilledLine>)

  data class EmptyLine(val item: String, val note: String?, val wait: Long,
                       @Since(1) val tags: MutableList<String> = mutableListOf())

  data class EmptyShop(val lines: MutableList<EmptyLine>)

  data class NotedLine(val item: String, val note: String, val wait: Long)

  data class NotedShop(val lines: MutableList<NotedLine>)

  data class TimedLine(val item: String, val note: String?, val wait: Duration)

  data class TimedShop(val lines: MutableList<TimedLine>)

  data class StrictLine(val item: String, val note: String, val wait: Duration)

  data class MovingShop(val lines: MutableList<Line>, @Since(1) val strictLines: MutableList<StrictLine>)

  private val first = release(Shop::lines, Line::item) { Line(it, "", 1) }
  private val oldDefault = release(OldShop::lines, OldLine::item) { OldLine(it, "", 1) }
  private val newDefault = release(NewShop::lines, NewLine::item) { NewLine(it, "", 1) }
  private val moving = Service.create("shop", MovingShop::class.java)
    .migration(1, MovingShop::lines) { shop, line, _ ->
      shop.strictLines.add(StrictLine(line.item, line.note.orEmpty(), line.wait.seconds))
    }
    .command(Shops.Add::class.java) { shop, add, step ->
      if (step.version() == 0) {
        shop.lines.add(Line(add.item(), "", 1))
      } else {
        shop.strictLines.add(StrictLine(add.item(), "", 1.seconds))
      }
      null
    }
    .query(Shops.Items::class.java) { shop, _, _ -> shop.strictLines.map { it.item } }

  private val mistakes = listOf(
    afterFirst("a new field has a random default", DeployMessage.DEFAULT_VARIES,
      release(RandomShop::lines, RandomLine::item) { RandomLine(it, "", 1) }, oldDefault),
    afterFirst("a new collection has a filled default", DeployMessage.DEFAULT_HAS_CONTENT,
      release(FilledShop::lines, FilledLine::item) { FilledLine(it, "", 1) },
      release(EmptyShop::lines, EmptyLine::item) { EmptyLine(it, "", 1) }),
    afterFirst("a field forbids null", DeployMessage.NULL_FORBIDDEN,
      release(NotedShop::lines, NotedLine::item) { NotedLine(it, "", 1) }, moving),
    afterFirst("a number becomes a duration", DeployMessage.UNIT_CHANGED,
      release(TimedShop::lines, TimedLine::item) { TimedLine(it, "", 1.seconds) }, moving),
    DeployMistake.of("a default is changed", ::changesDefault, DeployMessage.DEFAULT_CHANGED))

  private inline fun <reified S : Any, T : Any> release(noinline lines: (S) -> MutableList<T>,
                                                        noinline item: (T) -> String,
                                                        noinline create: (String) -> T): Service<*, *> =
    ItemReleases.inCollection(S::class.java, { lines(it) }, { create(it) }, { item(it) })

  private fun afterFirst(name: String, message: DeployMessage, faulty: Service<*, *>, corrected: Service<*, *>) =
    DeployMistake.of(name, { run ->
      run.begin(first)
      run.on(message, corrected)
      run.attempt(faulty)
    }, message)

  private fun changesDefault(run: DeployRun) {
    run.begin(first)
    run.deploy(oldDefault)
    run.on(DeployMessage.DEFAULT_CHANGED, Runnable {
      run.either({ run.deploy(oldDefault) }, { run.deployAfterSnapshot(oldDefault, newDefault) })
    })
    run.attempt(newDefault)
  }

  @Test
  fun anOperatorWhoFollowsTheMessagesGetsAWorkingCluster() {
    assertEquals(DeployMessage.OF_KOTLIN, mistakes.flatMap { it.messages() }.toSet())
    mistakes.forEach { it.assertAdviceHelps() }
  }

  @Test
  fun aDeploymentThatHasReachedNoNewVersionCanBeRolledBack() {
    mistakes.forEach { it.assertRollbackHelps() }
  }
}
