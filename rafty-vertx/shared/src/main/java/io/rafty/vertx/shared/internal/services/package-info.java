/** The registry of services, which is built on maps and leases. Not API. */
package io.rafty.vertx.shared.internal.services;
