package io.rafty.vertx.message;

import java.util.List;

/**
 * The outcomes of consecutive commands of a {@link CommandBatchRequest}. A batch may get several responses, so that no
 * command waits for another one.
 *
 * @param first    the position of the first of these commands in the batch, from 0
 * @param outcomes one outcome for each command
 * @param last     true if no further response follows; a command that then has no outcome may have been applied
 */
public record CommandBatchResponse(int first, List<CommandResponse> outcomes, boolean last) {

  /** Checks that there is an outcome. */
  public CommandBatchResponse {
    if (outcomes.isEmpty()) {
      throw new IllegalArgumentException("the response to a batch has no outcome");
    }
  }
}
