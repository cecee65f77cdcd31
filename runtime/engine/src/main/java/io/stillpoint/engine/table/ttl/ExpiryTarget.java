package io.stillpoint.engine.table.ttl;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TimeToLive;

/** Identifies the expiry index that a sweep reads. */
record ExpiryTarget(String account, String name, TableId table, int space) {
  /** Returns the index of a table that has TTL enabled. */
  static ExpiryTarget of(TableDefinition table) {
    return new ExpiryTarget(
        table.account(),
        table.name(),
        table.id(),
        table.setting(TimeToLive.SETTING).orElseThrow().space());
  }

  /** Returns whether a table still has this expiry index. */
  boolean isIn(TableHandle handle) {
    return handle.id().equals(table)
        && handle
            .definition()
            .setting(TimeToLive.SETTING)
            .filter(ttl -> ttl.space() == space)
            .isPresent();
  }
}
