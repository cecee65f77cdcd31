package io.stillpoint.engine.backend.probe;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.format.table.SystemTables;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;

/** Names and creates the hidden tables of the compatibility check. */
public final class ProbeTables {
  private static final String PREFIX = "probe-";

  /** The probe table, which one version writes and all later ones only read. */
  static final String REFERENCE = PREFIX + "1";

  /** The table in which all servers test writes, each test in partitions of its own. */
  static final String SCRATCH = PREFIX + "scratch";

  /** Begins the name of a table that one test creates and deletes. */
  static final String TEMPORARY = PREFIX + "temporary-";

  /** The document with which each of these tables is created. */
  static final Bytes DRAFT = Bytes.utf8("probe draft");

  /** The document of a probe table that is complete, and that its writer could read. */
  static final Bytes SEALED =
      Bytes.utf8("probe sealed \"\\'").concat(ProbeData.hex("c3a9f09f988020"));

  private ProbeTables() {}

  /** Returns whether a table belongs to the check. Its document is then not a table definition. */
  public static boolean includes(StoredTable table) {
    return table.account().equals(SystemTables.ACCOUNT) && table.name().startsWith(PREFIX);
  }

  /**
   * Returns whether a table is no longer a draft. A garbled document counts as sealed, so that a
   * version which misreads it fails the check instead of replacing the table.
   */
  static boolean isSealed(StoredTable table) {
    return !table.document().equals(DRAFT);
  }

  /**
   * Returns the table in which servers test writes, and creates it if necessary. It has the fixed
   * spaces and the first index space. Whoever writes to it must keep to partitions of their own.
   * Blocks.
   */
  public static StoredTable openScratch(StorageEngine storage, Instant now, Deadline deadline) {
    return requireLive(
        storage
            .describe(id(SCRATCH), deadline)
            .orElseGet(
                () -> storage.create(creation(SCRATCH, Set.of(ProbeData.INDEX), now), deadline)));
  }

  static StoredTable requireLive(StoredTable table) {
    if (table.state() != TableState.LIVE) {
      throw new TransientException("An earlier table of the check is still being deleted.");
    }
    return table;
  }

  static TableId id(String name) {
    return new TableId(UUID.nameUUIDFromBytes(Bytes.utf8(name).array()));
  }

  /** The revision is the time, for the reason that {@link SystemTables#creation} gives. */
  static NewTable creation(String name, Set<Integer> indexes, Instant now) {
    Set<Integer> spaces = new HashSet<>(Spaces.FIXED);
    spaces.addAll(indexes);
    return new NewTable(id(name), SystemTables.ACCOUNT, name, spaces, DRAFT, now.toEpochMilli());
  }

  /** Returns when a table was created or last altered. Both set its revision to the time. */
  static Instant changedAt(StoredTable table) {
    return Instant.ofEpochMilli(table.revision());
  }
}
