package io.stillpoint.engine.admin;

import java.time.Duration;

/**
 * The time limits of rollouts and of a bundle's update.
 *
 * @param canary how long the first server serves with a new version before the next one gets it
 * @param turn how long one server may take to apply a change, without the canary time
 * @param silence how long the server that has the turn may go without reporting
 * @param probation how long each server watches a new version; never less than the canary time
 * @param drain how long an update waits for the requests in flight
 * @param start how long a bundle may take to start, and then its instances to connect. An update
 *     waits as long again for their verification
 * @param stop how long a bundle may take to stop
 */
public record RolloutSettings(
    Duration canary,
    Duration turn,
    Duration silence,
    Duration probation,
    Duration drain,
    Duration start,
    Duration stop) {
  public RolloutSettings {
    probation = probation.compareTo(canary) < 0 ? canary : probation;
  }
}
