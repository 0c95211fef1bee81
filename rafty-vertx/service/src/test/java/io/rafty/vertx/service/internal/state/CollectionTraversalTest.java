package io.rafty.vertx.service.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.json.Json;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests after which changes of its last key a migration may continue. */
class CollectionTraversalTest {

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    {"a":1,"b":"x"} | {"a":1,"b":"x","c":0}   | true
    {"a":1,"b":"x"} | {"c":0,"a":1,"b":"x"}   | true
    {"a":{"b":1}}   | {"a":{"b":1,"c":null}}  | true
    {"a":[1,2]}     | {"a":[1.0,2.0]}         | true
    {"a":1,"b":"x"} | {"b":"x","a":1}         | false
    {"a":1,"b":"x"} | {"a":1}                 | false
    {"a":"Zed"}     | {"a":"zed"}             | false
    {"a":"Zed"}     | {"a":"zed","c":0}       | false
    {"a":[1,2]}     | {"a":[2,1]}             | false
    "Zed"           | "zed"                   | false
    7               | 8                       | false
    """)
  void aKeyMustKeepItsValuesInTheirOrder(String before, String after, boolean continues) {
    assertEquals(continues, CollectionTraversal.isExtensionOf(Json.decodeValue(before), Json.decodeValue(after)));
  }
}
