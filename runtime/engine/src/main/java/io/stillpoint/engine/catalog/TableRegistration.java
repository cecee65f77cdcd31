package io.stillpoint.engine.catalog;

import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TABLE_ID;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.codec.UnreadableRecordException;
import java.util.Objects;

/**
 * A row of the name registry.
 *
 * @param table the table ID
 * @param instance the backend instance that holds the table
 * @param cutoverNumber the lowest cutover number of a copy that may serve the table
 * @param revision the revision of this row (not of the table definition), or 0 if not yet stored
 */
public record TableRegistration(
    String account,
    String name,
    TableId table,
    String instance,
    long cutoverNumber,
    long revision) {
  private static final int FORMAT = 2;

  public TableRegistration {
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(instance, "instance");
  }

  /** Creates the registration of a table that has never moved. */
  public TableRegistration(String account, String name, TableId table, String instance) {
    this(account, name, table, instance, 0, 0);
  }

  Bytes encode() {
    return codec(revision).encode(this);
  }

  /** Throws {@link UnreadableRecordException} if the row is damaged or has an unknown format. */
  static TableRegistration decode(Bytes value, long revision) {
    return codec(revision).decode(value);
  }

  private static RecordCodec<TableRegistration> codec(long revision) {
    return RecordCodec.json(
        "table registration",
        fields -> {
          fields.format("format", FORMAT);
          return new TableRegistration(
              fields.required("account", TEXT, TableRegistration::account),
              fields.required("name", TEXT, TableRegistration::name),
              fields.required("table", TABLE_ID, TableRegistration::table),
              fields.required("instance", TEXT, TableRegistration::instance),
              fields.required("cutoverNumber", LONG, TableRegistration::cutoverNumber),
              revision);
        });
  }
}
