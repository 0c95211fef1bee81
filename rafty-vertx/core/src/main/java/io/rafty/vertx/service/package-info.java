/** A state machine in memory, made of records and functions: start at {@link io.rafty.vertx.service.Service}. */
package io.rafty.vertx.service;
