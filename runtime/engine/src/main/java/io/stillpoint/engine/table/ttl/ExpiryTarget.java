package io.stillpoint.engine.table.ttl;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.StoredFields;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.TimeToLive;
import java.util.Map;

/** Identifies the expiry index that a job sweeps. Stored as the job's payload. */
record ExpiryTarget(String account, String name, TableId table, int space) {
  /** Returns whether a table still has this expiry index. */
  boolean isIn(TableHandle handle) {
    return handle.id().equals(table)
        && handle
            .definition()
            .setting(TimeToLive.SETTING)
            .filter(ttl -> ttl.space() == space)
            .isPresent();
  }

  Bytes encode() {
    return CanonicalJson.encode(
        Map.of(
            "account",
            AttributeValue.s(account),
            "name",
            AttributeValue.s(name),
            "table",
            AttributeValue.s(table.toString()),
            "space",
            AttributeValue.n(space)));
  }

  static ExpiryTarget decode(Bytes payload) {
    Map<String, AttributeValue> item = CanonicalJson.decodeItem(payload);
    return new ExpiryTarget(
        StoredFields.text(item, "account"),
        StoredFields.text(item, "name"),
        TableId.of(StoredFields.text(item, "table")),
        Math.toIntExact(StoredFields.number(item, "space")));
  }
}
