/**
 * Tests an application's state machine on real nodes with a simulated network, disks and clock.
 * {@link io.rafty.vertx.testkit.StateMachineCheck} looks for bugs with random commands and faults;
 * {@link io.rafty.vertx.testkit.TestCluster} runs a scenario that the test scripts.
 */
package io.rafty.vertx.testkit;
