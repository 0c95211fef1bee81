package io.rafty.vertx.benchmarks.contenders;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;

/** A state machine of Aeron that answers every command with nothing. */
final class AeronService implements ClusteredService {

  private final Runnable opened;
  private final Runnable congested;
  private final Runnable ending;

  /**
   * All callbacks run on the thread of the service.
   *
   * @param opened    called when a client has opened its session
   * @param congested called repeatedly while the client has no room for an answer
   * @param ending    called before the service stops
   */
  AeronService(Runnable opened, Runnable congested, Runnable ending) {
    this.opened = opened;
    this.congested = congested;
    this.ending = ending;
  }

  @Override
  public void onSessionMessage(ClientSession session, long timestamp, DirectBuffer command, int offset, int length,
                               Header header) {
    while (mayRetry(session.offer(command, offset, 0))) {
      congested.run();
    }
  }

  /** Whether an offer has failed only for the moment. */
  static boolean mayRetry(long outcome) {
    return outcome == Publication.BACK_PRESSURED || outcome == Publication.ADMIN_ACTION;
  }

  @Override
  public void onSessionOpen(ClientSession session, long timestamp) {
    opened.run();
  }

  @Override
  public void onTerminate(Cluster cluster) {
    ending.run();
  }

  @Override
  public void onStart(Cluster cluster, Image snapshot) {
    // there is no state
  }

  @Override
  public void onTakeSnapshot(ExclusivePublication snapshot) {
    // there is no state
  }

  @Override
  public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {
    // nothing is kept for a session
  }

  @Override
  public void onTimerEvent(long correlationId, long timestamp) {
    // there are no timers
  }

  @Override
  public void onRoleChange(Cluster.Role role) {
    // Aeron drops the answers of followers
  }
}
