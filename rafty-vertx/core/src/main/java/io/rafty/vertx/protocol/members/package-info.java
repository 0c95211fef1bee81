/** Founding, joining, leaving and choosing voters, behind {@link io.rafty.vertx.protocol.members.MemberManager}. */
package io.rafty.vertx.protocol.members;
