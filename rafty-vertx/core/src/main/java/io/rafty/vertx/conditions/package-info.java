/** What a node has to tell people. The entry is {@link io.rafty.vertx.conditions.HealthConditions}. Internal. */
package io.rafty.vertx.conditions;
