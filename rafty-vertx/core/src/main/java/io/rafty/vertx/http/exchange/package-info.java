/** Both ends of one exchange of frames, and the memory that they may use. Internal. */
package io.rafty.vertx.http.exchange;
