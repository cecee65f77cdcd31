package io.stillpoint.engine.catalog;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.format.table.TableDefinition;
import java.util.Objects;

/**
 * An immutable route to a table that serves requests. A handle can become stale; the backend then
 * rejects its revision, and the caller uses {@link TableDirectory#reopen}.
 *
 * @param revision the revision of the definition on the instance
 * @param instance the backend instance that serves the table
 */
public record TableHandle(TableDefinition definition, long revision, String instance) {
  public TableHandle {
    Objects.requireNonNull(definition, "definition");
    Objects.requireNonNull(instance, "instance");
  }

  long cutoverNumber() {
    return definition.lineage().cutoverNumber();
  }

  public TableId id() {
    return definition.id();
  }

  /** Returns the table ID and the revision that backend calls must expect. */
  public TableRevision at() {
    return new TableRevision(definition.id(), revision);
  }
}
