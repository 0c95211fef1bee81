/**
 * The conditions that a node reports to operators. The entry point is
 * {@link HealthConditions}. Internal.
 */
package io.rafty.vertx.internal.health.conditions;
