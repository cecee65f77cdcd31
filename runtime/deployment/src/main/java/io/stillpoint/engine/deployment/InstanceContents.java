package io.stillpoint.engine.deployment;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import java.util.Set;

/**
 * Tells which instances hold data, according to the catalog. Methods block, and fail as those of
 * {@link Metadata} do.
 */
public interface InstanceContents {
  /** Returns the tables that are registered on an instance. */
  Set<TableId> tablesOn(String instance, Deadline deadline);

  Set<String> instancesWithTables(Deadline deadline);

  /** Returns whether an instance is the source or the target of an open swap. */
  boolean isInSwap(String instance);

  /** Returns whether a metadata store, which need not be admitted yet, has any table. */
  boolean hasTables(CoordinationStore store, Deadline deadline);
}
