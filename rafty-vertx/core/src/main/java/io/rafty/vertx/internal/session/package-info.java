/**
 * Makes repeated commands harmless (dissertation, section 6.3): the replicated state includes which commands of each
 * session or key have been applied, and their answers.
 *
 * <p>Each command in the log is in an {@link Envelope}. {@link
 * SessionMachine} stands in front of the application's state machine, opens the envelopes, and
 * passes on only new commands.
 */
package io.rafty.vertx.internal.session;
