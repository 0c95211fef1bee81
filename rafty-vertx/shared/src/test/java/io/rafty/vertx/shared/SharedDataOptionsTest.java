package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Manual;
import io.rafty.vertx.OptionsTable;
import io.rafty.vertx.internal.options.OptionTable;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SharedDataOptionsTest {

  @Test
  void everyOptionHasATypeAndIsInTheManual() throws IOException {
    OptionTable table = new SharedDataOptions().table();
    assertEquals(OptionsTable.fields(SharedDataOptions.class), table.kinds().keySet());
    Manual.says("reference.adoc", "shared-options", OptionsTable.of("shared/SharedDataOptions", table,
      tried -> new SharedDataOptions(tried).validate()));
  }
}
