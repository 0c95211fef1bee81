package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.json.FieldFacts;
import java.util.List;

/**
 * What is recorded about a service's code besides its types. A schema that an earlier release has recorded has no such
 * facts, which means that they are unknown. The names of the components are part of the stored format.
 *
 * <p>All facts except the values that fields get in older data are part of the schema's id, so they are recorded only
 * once all members have them. The types are compared with each schema in the snapshot and the log, but the facts only
 * when a server has caught up, because at an older entry the code that the cluster runs would look like a change. A
 * default is compared only if an earlier schema on this server lacks the field. Servers may therefore reach different
 * verdicts, so each reports whether it has accepted its code, and the leader waits for all of them. The facts become
 * unknown when a release leads that does not record them.
 */
record SchemaFacts(List<FieldFacts> fields, List<MigrationFacts> migrations) {
}
