package io.stillpoint.sqlite.snapshot;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.sqlite.storage.Relation;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The order of a snapshot scan, with the SQL for keyset pagination in that order. */
enum PageOrder {
  /** Key order, through the unique index on {@code k}. Each entry costs a row lookup. */
  KEY {
    @Override
    String where(boolean resuming) {
      return resuming ? "k > ?" : "k >= ?";
    }

    @Override
    String column() {
      return "k";
    }

    @Override
    void bind(PreparedStatement page, int index, Relation relation, @Nullable Position after)
        throws SQLException {
      page.setBytes(index, after == null ? relation.lowerBound() : after.key().array());
    }
  },

  /** The order of the table's own B-tree, which needs no lookups. */
  ROWID {
    @Override
    String where(boolean resuming) {
      return "rowid > ?";
    }

    @Override
    String column() {
      return "rowid";
    }

    @Override
    void bind(PreparedStatement page, int index, Relation relation, @Nullable Position after)
        throws SQLException {
      page.setLong(index, after == null ? Long.MIN_VALUE : after.rowid());
    }
  };

  /** The position of a page's last entry. */
  record Position(Bytes key, long rowid) {}

  /**
   * Returns the condition that selects unread rows. It has one parameter.
   *
   * @param resuming false for the first page
   */
  abstract String where(boolean resuming);

  /** Returns the ORDER BY column. */
  abstract String column();

  /**
   * Binds the parameter of {@link #where}.
   *
   * @param after the last entry read, or null for the first page
   */
  abstract void bind(PreparedStatement page, int index, Relation relation, @Nullable Position after)
      throws SQLException;
}
