/**
 * The Raft group that lists the nodes and their consumers; not API. A node writes its part of the {@code Directory}
 * through its {@code Enrollment}, and reads through its {@code View}. {@code Founding} decides when to bootstrap a new
 * group.
 */
package io.rafty.vertx.cluster.internal.directory;
