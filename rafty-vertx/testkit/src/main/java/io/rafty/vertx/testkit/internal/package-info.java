/**
 * Not API: virtual time, and the clocks, disks and network that run in it. The test kit and the simulator of the
 * library's own tests are both built on these classes.
 */
package io.rafty.vertx.testkit.internal;
