package io.rafty.vertx.service

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside
import com.fasterxml.jackson.annotation.JsonIgnore
import com.fasterxml.jackson.annotation.JsonProperty
import io.rafty.vertx.CommandFailedException
import io.vertx.core.buffer.Buffer
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

/** The JVM has only the underlying value of a value class, unless it is nullable or a type argument. */
class KotlinValueClassesTest {

  @JvmInline
  value class Amount(val cents: Long) {
    init {
      require(cents > 0) { "an amount must be positive" }
    }
  }

  @JvmInline
  value class Tip private constructor(private val amount: Amount) {
    init {
      require(amount.cents < 100) { "a tip must be small" }
    }
  }

  @JvmInline
  value class Name(val text: String) {
    init {
      require(text.isNotBlank()) { "a name must not be blank" }
    }
  }

  data class Pay(val amount: Amount, val limit: Amount?, val to: Name?, val tips: List<Tip> = emptyList(),
                 val tip: Tip? = null, val byName: Map<Name, Amount> = emptyMap())

  private inline fun <reified T : Any> form(): HttpForm<T> = HttpForm.create(T::class.java)

  private fun assertRejected(message: String, read: () -> Any) =
    assertEquals(message, assertThrows<IllegalArgumentException> { read() }.message)

  @Test
  fun aNewRequestRunsTheInitBlocksButAStoredValueOpens() {
    mapOf("'amount':-1" to "an amount must be positive",
      "'amount':1,'limit':{'cents':0}" to "an amount must be positive",
      "'amount':1,'to':' '" to "a name must not be blank",
      "'amount':1,'tips':[{'amount':-1}]" to "an amount must be positive",
      "'amount':1,'tip':{'amount':100}" to "a tip must be small",
      "'amount':1,'byName':[{'key':{'text':''},'value':{'cents':1}}]" to "a name must not be blank")
      .forEach { (fields, message) ->
        val form = form<Pay>()
        assertRejected(message) { form.body("{$fields}") }
        assertRejected(message) { form.command("{$fields}") }
        val stored = form.stored(form.accepted("{$fields}"))
        assertTrue(fields.substringAfter(',') in stored, stored)
      }
  }

  @Test
  fun aBodyMayAlwaysGiveTheUnderlyingValue() {
    assertEquals("{'amount':1,'limit':{'cents':2},'to':'ann','tips':[{'amount':3}],'tip':null,'byName':[]}",
      form<Pay>().response(form<Pay>().body("{'amount':1,'limit':2,'to':'ann','tips':[3]}")))
    assertRejected("a tip must be small") { form<Pay>().body("{'amount':1,'tips':[100]}") }
  }

  data class Greet(val name: Name, val from: Name? = Name("bob"), val greeting: String = "hello",
                   val fee: Amount = Amount(5), val cap: Amount? = Amount(6))

  data class Extended(val name: String, @Since(1) val fee: Amount, @Since(1) val tax: Amount = Amount(2))

  @JvmInline
  value class Note(val text: String?)

  @JvmInline
  value class Tags(val all: List<String> = listOf("new"))

  data class Noted(val id: Int, val note: Note = Note("none"), val tags: Tags = Tags(), val more: Tags? = null)

  class Mutable {
    var amount: Amount = Amount(1)
  }

  @Test
  fun defaultValuesWork() {
    assertEquals(Greet(Name("ann")), form<Greet>().body("{'name':'ann'}"))
    assertEquals(Greet(Name("ann"), null, cap = null), form<Greet>().body("{'name':'ann','from':null,'cap':null}"))
    assertEquals(Noted(1, Note("a")), form<Noted>().body("{'id':1,'note':'a'}"))
    assertEquals(Noted(1, tags = Tags(listOf())), form<Noted>().body("{'id':1,'tags':[]}"))
    assertEquals(Tags(), form<Tags>().body("{}"))
    assertEquals("{'name':'a','fee':0,'tax':2}", form<Extended>().stored(form<Extended>().command("{'name':'a'}")))
    assertRejected("an amount must be positive") { form<Extended>().body("{'name':'a','tax':0}") }
    assertRejected("an amount must be positive") { form<Mutable>().body("{'amount':0}") }
  }

  @JacksonAnnotationsInside
  @JsonIgnore
  annotation class Secret

  data class Account(val name: Name, @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) val password: String,
                     @get:JsonIgnore val token: Name, @Secret val pin: Int, @property:Secret val puk: Int,
                     @get:JsonIgnore internal val note: String, @set:JsonIgnore var isAdmin: Boolean)

  data class Defaulted(val name: String = "", @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) val pin: Int = 0)

  @Test
  fun annotationsHideFields() {
    val json = "{'name':'ann','password':'p','token':'t','pin':1,'puk':2,'note':'n','isAdmin':true}"
    val form = form<Account>()
    assertEquals("{'name':'ann'}", form.response(form.accepted(json)))
    assertEquals("{'name':'ann','password':'p','token':'','pin':0,'puk':0,'note':'','isAdmin':false}",
      form.stored(form.command(form.stored(form.body(json)))))
    assertEquals("{'name':'ann'}", form<Defaulted>().response(Defaulted("ann", 1)))
  }

  data class Sizes(val byte: UByte, val short: UShort, val int: UInt, val long: ULong, val time: Duration)

  @Test
  fun unsignedNumbersAndDurationsHaveTheirUsualFormOnlyInHttp() {
    val form = form<Sizes>()
    val sizes = Sizes(UByte.MAX_VALUE, UShort.MAX_VALUE, UInt.MAX_VALUE, ULong.MAX_VALUE, 30.seconds)
    val json = "{'byte':255,'short':65535,'int':4294967295,'long':18446744073709551615,'time':'PT30S'}"
    assertEquals(sizes, form.body(json))
    assertEquals(json, form.response(sizes))
    assertEquals("{'byte':-1,'short':-1,'int':-1,'long':-1,'time':60000000000}", form.stored(sizes))
    assertEquals(sizes, form.command(form.stored(sizes)))
    assertRejected("'/int' must be a whole number from 0 to 4294967295") { form.body("{'int':-1}") }
    assertRejected("'/byte' must be a whole number from 0 to 255") { form.body("{'byte':256}") }
    assertRejected("'/time' must be a duration such as PT1H30M") { form.body("{'time':30}") }
  }

  data class Bank(val withdrawals: MutableList<Withdraw>)

  data class Withdraw(val amount: Amount) : Command<Amount>

  @Test
  fun theLeaderRejectsAnInvalidValueAndRestoresOne() {
    val service = Service.create("bank", Bank::class.java)
      .command(Withdraw::class.java) { bank, withdraw, _ -> withdraw.amount.also { bank.withdrawals += withdraw } }
    val replica = Replica(service)
    assertEquals(Amount(77), replica.request(Withdraw(Amount(77))))
    assertEquals(400, assertThrows<CommandFailedException> {
      replica.machine.commandCodec().orElseThrow().command(HttpForm.json("{'Withdraw':{'amount':-1}}"))
    }.status())

    val invalid = Buffer.buffer(replica.snapshot().toString().replace(":77}", ":-77}"))
    assertEquals(-77, Replica(service).restore(invalid).state().withdrawals.single().amount.cents)
  }
}
