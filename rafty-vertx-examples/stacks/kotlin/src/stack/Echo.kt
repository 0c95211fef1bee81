package stack

import io.rafty.vertx.RaftOptions
import io.rafty.vertx.RaftVerticle
import io.vertx.core.Future
import io.vertx.core.Vertx
import io.vertx.core.buffer.Buffer
import io.vertx.kotlin.coroutines.coAwait

/** One server, which answers a command with itself. */
suspend fun main() {
  val raft = RaftVerticle.create(RaftOptions().setNodeId("a").setPort(0)) { _, command ->
    Future.succeededFuture(command)
  }
  val vertx = Vertx.vertx()
  try {
    vertx.deployVerticle(raft).coAwait()
    println(raft.node().request(Buffer.buffer("kotlin")).coAwait())
  } finally {
    vertx.close().coAwait()
  }
}
