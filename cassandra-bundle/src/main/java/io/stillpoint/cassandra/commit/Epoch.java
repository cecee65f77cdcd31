package io.stillpoint.cassandra.commit;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.cassandra.catalog.Definitions;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One epoch of this server. A definition change ends every epoch, so a revision needs checking only
 * once in each. Thread-safe.
 */
final class Epoch {
  final UUID server;
  final long number;

  private final AtomicLong sequence = new AtomicLong();
  private final Set<TableRevision> verified = ConcurrentHashMap.newKeySet();
  private volatile boolean ended;

  Epoch(UUID server, long number) {
    this.server = server;
    this.number = number;
  }

  /**
   * Starts an attempt that can commit only while the given revisions are current.
   *
   * @throws io.stillpoint.cassandra.catalog.StaleTableException if one is not
   */
  BatchId begin(List<TableRevision> tables, Definitions definitions, Deadline deadline) {
    for (TableRevision table : tables) {
      if (!verified.contains(table)) {
        definitions.verify(table, deadline);
        verified.add(table);
      }
    }
    return new BatchId(server, number, sequence.incrementAndGet());
  }

  boolean is(UUID otherServer, long otherNumber) {
    return server.equals(otherServer) && number == otherNumber;
  }

  /** Stops this server from using the epoch. */
  void end() {
    ended = true;
  }

  boolean hasEnded() {
    return ended;
  }
}
