/**
 * Bootstrap, joining, leaving and the choice of voters. The entry point is
 * {@link io.rafty.vertx.protocol.members.MemberManager}.
 */
package io.rafty.vertx.protocol.members;
