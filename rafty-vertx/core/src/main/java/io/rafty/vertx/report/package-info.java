/** The report that a member gives to operators and to other members. Only this package names its keys. Internal. */
package io.rafty.vertx.report;
