/** The life of a node, and its turns: {@link io.rafty.vertx.node.loop.LocalNode} is the way in. */
package io.rafty.vertx.node.loop;
