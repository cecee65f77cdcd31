package io.stillpoint.engine.catalog;

import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TABLE_ID;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;
import static java.util.Objects.requireNonNullElse;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The notices of one server on one instance, as they are stored.
 *
 * @param tables the tables that have a notice, open or closed
 * @param closed the notices under which the server writes no more
 */
record NoticeEntry(List<TableId> tables, List<Closure> closed) {
  static final NoticeEntry EMPTY = new NoticeEntry(List.of(), List.of());

  static final RecordCodec<NoticeEntry> CODEC =
      RecordCodec.json(
          "write notice",
          fields ->
              new NoticeEntry(
                  fields.required("tables", listOf(TABLE_ID), NoticeEntry::tables),
                  requireNonNullElse(
                      fields.optional(
                          "closed",
                          listOf(objectOf(Closure.LAYOUT)),
                          entry -> entry.closed().isEmpty() ? null : entry.closed()),
                      List.of())));

  /**
   * The end of some writes to a table.
   *
   * @param nonce reveals a notice that was opened and closed again between two reads
   */
  record Closure(TableId table, long nonce) {
    private static final Layout<Closure> LAYOUT =
        fields ->
            new Closure(
                fields.required("table", TABLE_ID, Closure::table),
                fields.required("nonce", LONG, Closure::nonce));
  }

  /** Returns the tables to which the server may still write. */
  Set<TableId> open() {
    Set<TableId> open = new HashSet<>(tables);
    closed.forEach(closure -> open.remove(closure.table()));
    return open;
  }
}
