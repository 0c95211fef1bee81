/**
 * The conditions that a node reports to operators. The entry point is
 * {@link HealthConditions}. Internal.
 *
 * <p>A new condition is a constant of {@link HealthConditionKind}. Its test belongs beside the code that sets it.
 */
package io.rafty.vertx.internal.health.conditions;
