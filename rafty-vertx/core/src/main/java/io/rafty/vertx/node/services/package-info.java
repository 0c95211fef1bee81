/** What a node does for its services: it runs their handlers before the log, and drives and watches their tasks. */
package io.rafty.vertx.node.services;
