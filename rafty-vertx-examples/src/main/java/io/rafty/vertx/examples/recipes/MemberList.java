package io.rafty.vertx.examples.recipes;

import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.Registration;
import io.rafty.vertx.shared.ServiceInstance;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * The servers of an application that are running.
 *
 * <p>A server that dies stays in the list until its lease expires.
 */
final class MemberList {

  // tag::members[]
  private volatile List<ServiceInstance> members = List.of();

  Future<Registration> join(RaftSharedData shared, String id, String url) {
    shared.services().watch("members", all -> members = all);
    return shared.services().register("members", id, JsonObject.of("url", url));
  }
  // end::members[]

  List<ServiceInstance> current() {
    return members;
  }
}
