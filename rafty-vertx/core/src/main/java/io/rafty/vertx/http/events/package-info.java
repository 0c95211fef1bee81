/** Server-sent events, for the changes of a service and for the cluster page. Internal. */
package io.rafty.vertx.http.events;
