/** The replicated state of shared data, and its snapshots. Not API. */
package io.rafty.vertx.shared.internal.state;
