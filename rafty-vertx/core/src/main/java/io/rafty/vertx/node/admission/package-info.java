/**
 * Decides that a node is overloaded: by memory in {@link io.rafty.vertx.node.admission.RequestLimits}, by speed in
 * {@code AdmissionWindow}, and by the time that a request has left in {@link io.rafty.vertx.node.admission.Deadlines}.
 */
package io.rafty.vertx.node.admission;
