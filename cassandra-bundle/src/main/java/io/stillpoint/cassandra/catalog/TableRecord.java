package io.stillpoint.cassandra.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.cassandra.layout.BlobReader;
import io.stillpoint.cassandra.layout.BlobWriter;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.Schema;
import io.stillpoint.cassandra.layout.Space;
import io.stillpoint.support.concurrent.Lookups;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table's row in the catalog.
 *
 * @param baseId a random number; adding a space's number gives its {@link Space#id}
 * @param placements the CQL table of each pooled space, including removed spaces that still have
 *     data
 * @param pending whether writers of the previous revision have yet to be fenced. No revision is
 *     usable meanwhile
 * @param dropAt when removed data may be dropped, in milliseconds since the Unix epoch
 * @param changeId a random number by which a server recognizes its own change after a lost reply
 */
public record TableRecord(
    StoredTable table,
    long baseId,
    Map<Integer, String> placements,
    boolean pending,
    long dropAt,
    long changeId) {
  /**
   * Locates a space.
   *
   * @throws InternalException if the table has no such space
   */
  public Space space(int number) {
    if (!table.spaces().contains(number)) {
      throw new InternalException("Table " + table.name() + " has no space " + number + ".");
    }
    return locate(number);
  }

  private Space locate(int number) {
    // A client request token, and so its dirty key, has the account as its partition key. Placing
    // them by their whole key keeps all servers from writing to one CQL partition.
    boolean hashesWholeKey = number == Spaces.TOKENS || number == Spaces.DIRTY;
    return new Space(
        placements.getOrDefault(number, Schema.fixedTable(number)),
        baseId + number,
        number,
        hashesWholeKey);
  }

  /** Returns whether a row may belong to this table. */
  public boolean owns(RowKey row) {
    // A space's ID is baseId plus a non-negative int. The sum may have wrapped around.
    return Long.compareUnsigned(row.partition().space() - baseId, Integer.MAX_VALUE) <= 0;
  }

  boolean isDeleting() {
    return table.state() == TableState.DELETING;
  }

  /** Returns the spaces whose data must be dropped. */
  List<Space> removedSpaces() {
    return Stream.concat(placements.keySet().stream(), table.spaces().stream())
        .distinct()
        .filter(space -> isDeleting() || !table.spaces().contains(space))
        .map(this::locate)
        .toList();
  }

  TableRecord withoutRemovedSpaces() {
    Map<Integer, String> kept = new HashMap<>(placements);
    kept.keySet().retainAll(table.spaces());
    return new TableRecord(table, baseId, kept, pending, dropAt, changeId);
  }

  /** Returns this record as no longer {@link #pending}. */
  TableRecord promoted() {
    return new TableRecord(table, baseId, placements, false, dropAt, changeId);
  }

  /** Encodes equal records as equal bytes, which conditional updates rely on. */
  Bytes encode() {
    return new BlobWriter()
        .text(table.id().toString())
        .text(table.account())
        .text(table.name())
        .number(table.revision())
        .text(table.state().name())
        .list(new TreeSet<>(table.spaces()), (space, out) -> out.number(space))
        .bytes(table.document())
        .list(
            new TreeSet<>(placements.keySet()),
            (space, out) -> out.number(space).text(Lookups.require(placements, space)))
        .number(baseId)
        .flag(pending)
        .number(dropAt)
        .number(changeId)
        .finish();
  }

  /** Decodes a record, or returns null for null. */
  static @Nullable TableRecord decode(@Nullable Bytes blob) {
    if (blob == null) {
      return null;
    }
    BlobReader in = new BlobReader(blob);
    StoredTable table =
        new StoredTable(
            TableId.of(in.text()),
            in.text(),
            in.text(),
            in.number(),
            TableState.valueOf(in.text()),
            Set.copyOf(in.list(each -> (int) each.number())),
            in.bytes());
    Map<Integer, String> placements =
        in.list(each -> Map.entry((int) each.number(), each.text())).stream()
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    return new TableRecord(table, in.number(), placements, in.flag(), in.number(), in.number());
  }
}
