package io.stillpoint.server.metadata;

import io.stillpoint.support.coordination.EpochMark;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The server that uses a {@link GenericStore}.
 *
 * @param id unique among the servers; a restarted server with the same ID replaces its predecessor
 * @param mark null if the server remembers nothing across a restart
 * @param shared whether other servers can have the database open at the same time
 * @param heartbeatInterval the pause between heartbeats; the same on all servers
 */
public record Member(
    String id, @Nullable EpochMark mark, boolean shared, Duration heartbeatInterval) {
  /** Creates a member that writes a heartbeat every two seconds. */
  public Member(String id, @Nullable EpochMark mark, boolean shared) {
    this(id, mark, shared, Duration.ofSeconds(2));
  }

  /** Returns how long another server may miss its heartbeats before it counts as gone. */
  Duration maxSilence() {
    return heartbeatInterval.multipliedBy(8);
  }
}
