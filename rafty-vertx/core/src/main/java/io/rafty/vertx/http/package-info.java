/**
 * Raft over HTTP: {@link io.rafty.vertx.http.RaftRouter} receives messages, and {@link io.rafty.vertx.http.HttpPeers}
 * and {@link io.rafty.vertx.http.DnsPeersProvider} connect to the other servers. {@link io.rafty.vertx.http.WireCodec}
 * carries the same messages over another transport.
 *
 * <p>Routes of an application use {@link io.rafty.vertx.http.Statuses} to answer failed requests, and {@link
 * io.rafty.vertx.http.IdempotencyKey} for requests that may be repeated. An application that mounts the routes on its
 * own server also needs {@link io.rafty.vertx.http.Security}.
 *
 * <p>Between two servers there is one long-lived exchange in each direction: a POST whose request and response bodies
 * are both streams of frames. A frame is a length of 4 bytes, a correlation id of 8 bytes, and one message. Where a
 * proxy holds streams back, the frames are sent in ordinary POSTs. A server also accepts each request without a frame,
 * but the servers of this library do not send any such. Clients use the same frames with messages of their own.
 */
package io.rafty.vertx.http;
