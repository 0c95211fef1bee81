package io.rafty.vertx.service;

import io.rafty.vertx.service.json.FieldFacts;
import java.util.List;

/**
 * What is recorded about a service's code besides its types. A schema that an earlier release has recorded has no such
 * facts, which means that they are unknown. The names of the components are part of the stored format.
 */
record SchemaFacts(List<FieldFacts> fields, List<MigrationFacts> migrations) {
}
