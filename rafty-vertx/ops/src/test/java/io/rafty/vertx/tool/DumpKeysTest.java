package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A path finds a key by its value, however it is written. In the tables, a backtick stands for a double quote. */
class DumpKeysTest {

  record Id(int shop, long number) {
  }

  record Line(Id order, String file, Optional<String> note) {
  }

  record Offer(double rate, BigDecimal price) {
  }

  record Basket(Set<Integer> items, List<Integer> steps) {
  }

  record Shop(Map<Id, Offer> customers, Map<Line, Id> lines, Set<Offer> offers, Map<Basket, String> baskets,
              Map<Double, String> rates, Map<String, Map<String, Integer>> texts, Set<Id> none) {
  }

  record Fill() implements Command<Void> {
  }

  private static final Service<Shop, Void> SHOP = Service.create("shop", Shop.class)
    .command(Fill.class, (shop, fill, step) -> {
      Offer offer = new Offer(2, new BigDecimal("19.90"));
      List.of(new Id(1, 7), new Id(7, 1), new Id(9, Long.MAX_VALUE)).forEach(id -> shop.customers.put(id, offer));
      shop.lines.put(new Line(new Id(1, 7), "a/b c", Optional.empty()), new Id(3, 4));
      shop.offers.add(offer);
      shop.baskets.put(new Basket(Set.of(1, 2), List.of(3, 4)), "full");
      shop.rates.putAll(Map.of(-0.0, "negative", 0.0, "zero", 1000.0, "thousand"));
      shop.texts.putAll(Map.of("{\"a\":1}", Map.of("b", 1), "{\"a\":\"x", Map.of("y\"}", 2), "7", Map.of("c", 3)));
      return null;
    });

  private static Path backup;

  @BeforeAll
  static void backUp(@TempDir Path folder) throws IOException {
    backup = folder.resolve("shop.backup");
    try (Servers servers = new Servers(folder, SHOP::newMachine, "a")) {
      servers.startTogether("a");
      await(SHOP.on(servers.server("a").node()).request(new Fill()));
      servers.rafty("a", "backup", backup).ends(ExitCode.OK);
    }
  }

  private static Program dump(String path) {
    return Program.run("dump", "--backup", backup, path.replace('`', '"'));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
    customers/ { `number` : 7, `shop` : 1 }           | customers/{`shop`:1,`number`:7}
    customers/{shop:7,'number':`1`}/rate              | customers/{`shop`:7,`number`:1}/rate
    customers/{`shop`:1.0,`number`:0.7e1}             | customers/{`shop`:1,`number`:7}
    lines/{`file`:`a/b c`,`order`:{number:7,shop:1}}/shop \
      | lines/{`order`:{`shop`:1,`number`:7},`file`:`a~1b c`,`note`:null}/shop
    lines/{note:null,file:`a~1b c`,order:{shop:1,number:7}} \
      | lines/{`order`:{`shop`:1,`number`:7},`file`:`a~1b c`,`note`:null}
    offers/{`price`: 19.9, `rate`: 2}                 | offers/{`rate`:2.0,`price`:`19.90`}
    baskets/{`steps`: [3, 4], `items`: [2, 1]}        | baskets/{`items`:[1,2],`steps`:[3,4]}
    rates/1e3                                         | rates/1000.0
    rates/0                                           | rates/0.0
    rates/-0.0                                        | rates/-0.0
    texts/{`a`:`x/y`}                                 | texts/{`a`:`x/y`}
    """)
  void aKeyIsFoundInAnyNotationAndPrintedWithItsUsualPath(String written, String usual) {
    JsonObject line = dump(written).ends(ExitCode.OK).json();
    assertEquals(usual.replace('`', '"'), line.getString("path"));
    assertEquals(line, dump(usual).json());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
    customers/7                                       | customers/{`shop`:1,`number`:7}
    customers/{`shop`:1}                              | customers/{`shop`:1,`number`:7}
    customers/{`shop`:1,`number`:7,`more`:0}          | customers/{`shop`:1,`number`:7}
    customers/{`shop`:2,`shop`:1,`number`:7}          | customers/{`shop`:1,`number`:7}
    customers/{`shop`:1,`number`:7} x                 | customers/{`shop`:1,`number`:7}
    customers/{`shop`:[1],`number`:1e9999999999}      | customers/{`shop`:1,`number`:7}
    customers/{`shop`:9,`number`:9223372036854775806} | customers/{`shop`:1,`number`:7}
    customers/{`shop`:1,                              | customers/{`shop`:1,`number`:7}
    baskets/{`items`:[1,2],`steps`:[4,3]}             | baskets/{`items`:[1,2],`steps`:[3,4]}
    lines/{file:`a/bc`,order:{shop:1,number:7}} \
      | lines/{`order`:{`shop`:1,`number`:7},`file`:`a~1b c`,`note`:null}
    texts/{`a`: 1}                                    | texts/7
    texts/7.0                                         | texts/7
    """)
  void anotherKeyIsNotFoundAndTheMessageShowsAnExistingPath(String written, String example) {
    String advice = "the path of its first entry is '" + example.replace('`', '"') + "'";
    assertEquals("", dump(written).fails(ExitCode.NO_INPUT, advice).out());
  }

  @Test
  void anEmptyCollectionHasNoExample() {
    dump("none/{`shop`:1,`number`:7}").fails(ExitCode.NO_INPUT, "it is empty");
  }
}
