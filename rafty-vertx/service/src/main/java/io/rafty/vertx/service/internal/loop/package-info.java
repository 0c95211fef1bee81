/** What services do in the loop of their node: schemas, indexes, consumers, migrations, timers and limits. Not API. */
package io.rafty.vertx.service.internal.loop;
