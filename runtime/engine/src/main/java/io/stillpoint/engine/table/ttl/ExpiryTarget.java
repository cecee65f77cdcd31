package io.stillpoint.engine.table.ttl;

import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.TABLE_ID;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.format.table.TimeToLive;

/** Identifies the expiry index that a job sweeps. Stored as the job's payload. */
record ExpiryTarget(String account, String name, TableId table, int space) {
  private static final RecordCodec<ExpiryTarget> CODEC =
      RecordCodec.item(
          "expiry job",
          fields ->
              new ExpiryTarget(
                  fields.required("account", TEXT, ExpiryTarget::account),
                  fields.required("name", TEXT, ExpiryTarget::name),
                  fields.required("table", TABLE_ID, ExpiryTarget::table),
                  fields.required("space", INT, ExpiryTarget::space)));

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
    return CODEC.encode(this);
  }

  static ExpiryTarget decode(Bytes payload) {
    return CODEC.decode(payload);
  }
}
