/**
 * Bootstrap, joining, leaving and the choice of voters. The entry point is
 * {@link MemberManager}.
 */
package io.rafty.vertx.internal.protocol.members;
