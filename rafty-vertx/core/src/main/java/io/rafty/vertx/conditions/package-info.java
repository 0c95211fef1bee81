/** What a node has to tell people. The entry is {@link io.rafty.vertx.conditions.Conditions}. Internal. */
package io.rafty.vertx.conditions;
