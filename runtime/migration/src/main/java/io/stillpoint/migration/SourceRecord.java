package io.stillpoint.migration;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableMigration;
import io.stillpoint.protocol.json.JsonWriter;

/** Selects what the master key signs of a migration: its whole source, and the copy's identity. */
final class SourceRecord {
  private SourceRecord() {}

  static String key(TableId copy) {
    return "migration/" + copy;
  }

  /** Describes a table that is being migrated. */
  static SensitiveRecord of(TableDefinition copy) {
    TableMigration source = copy.setting(TableMigration.SETTING).orElseThrow();
    JsonWriter out = new JsonWriter().object();
    out.member("account", copy.account()).member("table", copy.name());
    out.member("endpoint", source.endpoint()).member("streamsEndpoint", source.streamsEndpoint());
    out.member("region", source.region()).member("sourceTable", source.table());
    out.member("accessKey", source.accessKey()).member("secretKey", source.secretKey());
    out.member("rate", source.rate()).member("export", source.export());
    return new SensitiveRecord(key(copy.id()), out.endObject().toBytes().utf8());
  }
}
