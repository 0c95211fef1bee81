package io.rafty.vertx.http;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The limits of one seed of {@link RandomRoutesTest}.
 *
 * @param bodyShare the bytes for all request bodies
 * @param responseShare the bytes for all unread responses
 * @param commandBytes the option {@code maxCommandBytes}, and the limit of a value in the key-value routes
 * @param answerBytes the service's limit for one answer
 * @param pendingRequests the option {@code maxPendingRequests}
 */
record RouteLimits(int bodyShare, int responseShare, int commandBytes, int answerBytes, int pendingRequests) {

  static RouteLimits draw(RandomGenerator random) {
    List<Integer> shares = List.of(32 << 10, 64 << 10, 512 << 10);
    return new RouteLimits(any(random, shares), any(random, shares), any(random, List.of(50_000, 1 << 20, 1 << 20)),
      any(random, List.of(15_000, 1 << 20, 1 << 20)), any(random, List.of(6, 12, 24)));
  }

  static <T> T any(RandomGenerator random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
