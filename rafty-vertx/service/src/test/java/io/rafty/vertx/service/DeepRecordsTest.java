package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader must decode the values of recursive types, because only the parser limits their depth. */
@Tag("full")
class DeepRecordsTest {

  record Revision(int number, Optional<Revision> previous) {
  }

  record Documents(Map<String, Revision> latest) {
  }

  @Test
  void aChainOfRecordsThatNoFollowerCanReadFailsItsCommand() {
    ScriptedService<Documents, Void> service = ScriptedService.of(Documents.class);
    for (int edit = 0; edit < 600; edit++) {
      int number = edit;
      service.attempt((documents, step) -> documents.latest.put("readme",
        new Revision(number, Optional.ofNullable(documents.latest.get("readme")))));
    }
    assertTrue(service.log.get(599).refusal().isPresent());
  }
}
