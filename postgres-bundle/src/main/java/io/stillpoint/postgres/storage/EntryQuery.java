package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.Sql;
import io.stillpoint.support.concurrent.LargeReads;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.ResultLimit;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads entries and their tables' fences (current revisions) in one statement, so that both are of
 * the same instant. A caller uses {@link #add} for each entry, then {@link #run}, {@link
 * #requireFences} to check the revisions, and {@link #entries}.
 *
 * <p>The statement is a UNION ALL of one SELECT for each table's fence and one for each {@link
 * Relation} with requested entries. Both kinds of row have the same columns:
 *
 * <pre>
 * is_fence  ordinal       revision  state  has_spaces  transaction_id  write_id  value
 * true      of the table  7         LIVE   true        812             NULL      NULL
 * false     of the key    NULL      NULL   NULL        NULL            ...       ...
 * </pre>
 *
 * <p>A missing fence or entry has no row. An entry's value is empty if the caller knows it already,
 * and NULL if it is {@linkplain #omitLargeValues omitted} or if all values together exceed the
 * {@link ResultLimit}. Not thread-safe.
 */
final class EntryQuery {
  private static final int IS_FENCE = 1;
  private static final int ORDINAL = 2;
  private static final int REVISION_AND_STATE = 3;
  private static final int HAS_SPACES = 5;
  private static final int TRANSACTION_ID = 6;
  private static final int WRITE_ID = 7;
  private static final int VALUE = 8;

  private static final long LARGEST_ITEM_BYTES = 4 << 20;

  /** A group's values may take as much memory as the largest single item does. */
  private static final long GROUP_BYTES = LARGEST_ITEM_BYTES;

  private static final String COLUMNS_BEFORE_VALUE =
      "is_fence, ordinal, revision, state, has_spaces, transaction_id, write_id";

  /** Follows a comparison with the known write ID. Measuring a value does not read it. */
  private static final String VALUE_UNLESS_LARGE =
      " THEN ''::bytea WHEN octet_length(value) <= ?::integer THEN value END";

  /** The columns from {@code revision} to {@code transaction_id} in an entry's row. */
  private static final String NO_FENCE = "NULL::bigint, NULL::text, NULL::boolean, NULL::text";

  /** Opens a subquery on a relation. {@link StoredKey} explains its columns p and d. */
  private static final String SELECT_STORED = "(SELECT w AS write_id, v AS value FROM ";

  /**
   * Scans the index backward (NET-2). While an old snapshot is open, the index lists all versions
   * of a row, and the current version is usually last. The condition on d must be a range, because
   * the planner ignores the order after an equality. The limit also forces one index lookup per
   * key, whatever the relation's statistics.
   */
  private static final String NEWEST_VERSION_FIRST = " ORDER BY d DESC LIMIT 1";

  /**
   * One requested entry.
   *
   * @param ordinal its index in {@link #keys} and {@link #entries}
   * @param knownWriteId see {@link #add}
   */
  private record Lookup(int ordinal, StoredKey key, @Nullable WriteId knownWriteId) {}

  // The request.
  private final List<TableRevision> tables;
  private final boolean withTransactionId;
  private final Map<TableId, Set<Integer>> requiredSpaces = new HashMap<>();
  private final SortedMap<String, List<Lookup>> lookupsByRelation = new TreeMap<>();
  private final List<EntryKey> keys = new ArrayList<>();
  private int maxValueBytes = Integer.MAX_VALUE;

  // The result.
  private final List<Entry> entries = new ArrayList<>();
  private final Set<Entry> omitted = Collections.newSetFromMap(new IdentityHashMap<>(0));
  private final Map<TableId, Fence> fences = new HashMap<>();
  private final Set<TableId> tablesWithSpaces = new HashSet<>();
  private @Nullable String transactionId;

  /**
   * Creates a query.
   *
   * @param withTransactionId whether to assign and read a transaction ID, to resolve a lost commit
   */
  EntryQuery(List<TableRevision> tables, boolean withTransactionId) {
    this.tables = tables;
    this.withTransactionId = withTransactionId;
    tables.forEach(table -> requiredSpaces.put(table.table(), new HashSet<>()));
  }

  /** Creates a query that reads every value. Consecutive keys of one space share a relation. */
  static EntryQuery of(List<TableRevision> tables, List<ReadKey> keys) {
    EntryQuery query = new EntryQuery(tables, false);
    ReadKey previous = null;
    Relation relation = null;
    for (ReadKey key : keys) {
      if (previous == null
          || relation == null
          || previous.space() != key.space()
          || !previous.table().equals(key.table())) {
        query.addRequiredSpace(key.table(), key.space());
        relation = Relation.of(key.table(), key.space());
      }
      query.add(relation, key.key(), null);
      previous = key;
    }
    return query;
  }

  /** Makes {@link #requireFences} also check that the table has the space. */
  void addRequiredSpace(TableId table, int space) {
    Lookups.require(requiredSpaces, table).add(space);
  }

  /**
   * Adds an entry to read.
   *
   * @param knownWriteId null, or a write ID for which the value is skipped and returned empty
   */
  void add(Relation relation, EntryKey key, @Nullable WriteId knownWriteId) {
    lookupsByRelation
        .computeIfAbsent(relation.name(), name -> new ArrayList<>())
        .add(new Lookup(keys.size(), relation.key(key), knownWriteId));
    keys.add(key);
    entries.add(null);
  }

  /**
   * Bounds the result of a query that several calls share, which the driver receives as a whole.
   * Call this after the last {@link #add}. A call whose entry {@link #isOmitted} must run again
   * alone.
   */
  EntryQuery omitLargeValues() {
    maxValueBytes = LargeReads.valueLimit(GROUP_BYTES, keys.size());
    return this;
  }

  /** Returns whether one of the {@link #entries} lacks its value because of its size. */
  boolean isOmitted(@Nullable Entry entry) {
    return !omitted.isEmpty() && omitted.contains(entry);
  }

  /** Runs the query in its own round trip. */
  EntryQuery run(Session session) throws SQLException {
    try (PreparedStatement select = session.prepare(appendTo(new Sql()));
        ResultSet rows = select.executeQuery()) {
      read(rows);
      return this;
    }
  }

  /** Appends the statement, for a caller that sends it with others and then calls {@link #read}. */
  Sql appendTo(Sql sql) {
    if (omitsLargeValues() || keys.size() * LARGEST_ITEM_BYTES <= ResultLimit.MAX_BYTES) {
      return appendUnion(sql);
    }
    // The driver receives the result as a whole, so the database must apply the limit.
    sql.append("SELECT " + COLUMNS_BEFORE_VALUE + ",")
        .append(" CASE WHEN sum(octet_length(value)) OVER () <= ?::bigint THEN value END FROM (")
        .bind(ResultLimit.MAX_BYTES);
    return appendUnion(sql).append(") found (" + COLUMNS_BEFORE_VALUE + ", value)");
  }

  private boolean omitsLargeValues() {
    return maxValueBytes < Integer.MAX_VALUE;
  }

  private Sql appendUnion(Sql sql) {
    for (int ordinal = 0; ordinal < tables.size(); ordinal++) {
      appendFence(sql.append(ordinal == 0 ? "" : " UNION ALL "), ordinal);
    }
    lookupsByRelation.forEach((relation, lookups) -> {
      sql.append(" UNION ALL ");
      if (keys.size() == 1) {
        appendSingleEntry(sql, relation, lookups.get(0));
      } else {
        appendEntries(sql, relation, lookups);
      }
    });
    return sql;
  }

  private void appendFence(Sql sql, int ordinal) {
    TableId table = tables.get(ordinal).table();
    sql.append("SELECT true, " + ordinal + ", " + Fence.COLUMNS + ", f.spaces @> ?::integer[], ")
        .bind(Lookups.require(requiredSpaces, table).stream().mapToInt(Integer::intValue).toArray())
        .append(withTransactionId ? "pg_current_xact_id()::text" : "NULL::text")
        .append(", NULL::bytea, NULL::bytea FROM fence f WHERE f.table_id = ?")
        .bind(table.value());
  }

  /** Avoids arrays, whose setup is a large part of the latency of a lone read. */
  private static void appendSingleEntry(Sql sql, String relation, Lookup lookup) {
    sql.append(
            "SELECT false, 0, "
                + NO_FENCE
                + ", write_id, CASE WHEN write_id = ? THEN ''::bytea ELSE value END")
        .bind(RowStatements.encode(lookup.knownWriteId()))
        .append(" FROM " + SELECT_STORED)
        .append(relation)
        .append(" WHERE p = ? AND d BETWEEN ? AND ?" + NEWEST_VERSION_FIRST + ") stored")
        .bind(lookup.key().prefix())
        .bind(lookup.key().digest())
        .bind(lookup.key().digest());
  }

  /** Sends the keys as parallel arrays, so that the text is the same for any number of keys. */
  private void appendEntries(Sql sql, String relation, List<Lookup> lookups) {
    sql.append("SELECT false, ordinal, " + NO_FENCE + ", write_id,")
        .append(" CASE WHEN write_id = known_write_id" + VALUE_UNLESS_LARGE)
        .bind(maxValueBytes)
        .append(" FROM (SELECT unnest(?::integer[]) AS ordinal,")
        .bind(lookups.stream().mapToInt(Lookup::ordinal).toArray())
        .append(" unnest(?::bytea[]) AS prefix,")
        .bindColumn(lookups, lookup -> lookup.key().prefix())
        .append(" unnest(?::bytea[]) AS digest,")
        .bindColumn(lookups, lookup -> lookup.key().digest())
        .append(" unnest(?::bytea[]) AS known_write_id) wanted,")
        .bindColumn(lookups, lookup -> RowStatements.encode(lookup.knownWriteId()))
        .append(" LATERAL " + SELECT_STORED)
        .append(relation)
        .append(
            " WHERE p = prefix AND d BETWEEN digest AND digest"
                + NEWEST_VERSION_FIRST
                + ") stored");
  }

  /** Reads the result of the statement from {@link #appendTo}. */
  void read(ResultSet rows) throws SQLException {
    while (rows.next()) {
      if (rows.getBoolean(IS_FENCE)) {
        readFence(rows);
      } else {
        readEntry(rows);
      }
    }
  }

  private void readFence(ResultSet row) throws SQLException {
    TableId table = tables.get(row.getInt(ORDINAL)).table();
    fences.put(table, Fence.of(table, row, REVISION_AND_STATE));
    if (row.getBoolean(HAS_SPACES)) {
      tablesWithSpaces.add(table);
    }
    transactionId = row.getString(TRANSACTION_ID);
  }

  private void readEntry(ResultSet row) throws SQLException {
    int ordinal = row.getInt(ORDINAL);
    WriteId writeId = WriteId.of(row.getBytes(WRITE_ID));
    byte[] value = row.getBytes(VALUE);
    if (value == null && !omitsLargeValues()) {
      throw ResultLimit.exceeded();
    }
    entries.set(
        ordinal,
        new Entry(keys.get(ordinal), writeId, value == null ? Bytes.EMPTY : Bytes.wrap(value)));
    if (value == null) {
      omitted.add(entries.get(ordinal));
    }
  }

  List<TableRevision> tables() {
    return tables;
  }

  Fence fence(TableId table) {
    return fences.getOrDefault(table, Fence.none(table));
  }

  /** Throws unless every table is at the expected revision and has the requested spaces. */
  EntryQuery requireFences() {
    tables.forEach(
        table -> fence(table.table()).require(table, tablesWithSpaces.contains(table.table())));
    return this;
  }

  /** Returns the entries in the order in which they were added, with null for absent ones. */
  List<Entry> entries() {
    return entries;
  }

  /** Returns the transaction ID, or null if it was not requested or no fence was found. */
  @Nullable String transactionId() {
    return transactionId;
  }
}
