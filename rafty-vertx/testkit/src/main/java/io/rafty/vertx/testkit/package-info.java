/**
 * Tests of an application's state machine, on real nodes in a simulated world. {@link
 * io.rafty.vertx.testkit.StateMachineCheck} looks for mistakes with random commands and faults; {@link
 * io.rafty.vertx.testkit.TestCluster} plays the story that a test tells.
 */
package io.rafty.vertx.testkit;
