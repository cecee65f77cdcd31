package io.stillpoint.server.metadata;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The server that uses a {@link GenericStore}.
 *
 * @param id unique among the servers; a restarted server with the same ID replaces its predecessor
 * @param mark the file of the {@code EpochMark}, or null if the server keeps no files
 * @param shared whether other servers can have the database open at the same time
 * @param heartbeatInterval the pause between heartbeats; the same on all servers
 */
public record Member(String id, @Nullable Path mark, boolean shared, Duration heartbeatInterval) {
  /** Creates a member that writes a heartbeat every two seconds. */
  public Member(String id, @Nullable Path mark, boolean shared) {
    this(id, mark, shared, Duration.ofSeconds(2));
  }

  /** Returns how long another server may miss its heartbeats before it counts as gone. */
  Duration maxSilence() {
    return heartbeatInterval.multipliedBy(8);
  }
}
