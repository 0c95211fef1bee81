/**
 * Decides that a node is overloaded: by memory in {@link RequestLimits}, by speed in
 * {@code AdmissionWindow}, and by the time that a request has left in {@link Deadlines}.
 */
package io.rafty.vertx.internal.node.admission;
