package io.stillpoint.cassandra.layout;

import com.datastax.oss.driver.api.core.cql.Row;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.Request;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Consecutive rows of a space that one statement can read. */
public sealed interface RowRange {
  /** The start of a statement that returns a {@link StoredRow}, its token and its key. */
  String SELECT = "SELECT " + StoredRow.COLUMNS + ", token(k), key FROM %s";

  /** Returns a request for the first rows. */
  Request select(int limit);

  /** Returns what remains of this range after one of its rows. */
  List<RowRange> after(RowKey row);

  /** Returns two halves in reading order, or nothing if the range cannot be split. */
  List<? extends RowRange> halves();

  /** Decodes a row that {@link #SELECT} returned. */
  static StoredRow decode(Space space, Row row) {
    return StoredRow.of(
        new RowKey(
            space.partition(row.getLong(StoredRow.NEXT_COLUMN)),
            Cql.requiredBlob(row, StoredRow.NEXT_COLUMN + 1)),
        row);
  }

  /** Returns the ranges that cover a scan or a query, in reading order. */
  static List<RowRange> of(Space space, KeyRange range) {
    if (range instanceof KeyRange.OfSpace scan) {
      return ofScan(space, scan);
    }
    if (space.hashesWholeKey()) {
      throw new UnsupportedException(
          "The cassandra backend cannot read space " + space.number() + " by partition. Scan it.");
    }
    return slices(List.of(space.row(range.first()).partition()), range);
  }

  private static List<RowRange> ofScan(Space space, KeyRange.OfSpace scan) {
    RowKey first = space.row(scan.first());
    Tokens tokens = Tokens.of(space, scan.segment());
    return scan.first().equals(EntryKey.LEAST)
        ? List.of(tokens)
        : tokens.from(first.partition(), first.key());
  }

  /** Returns the part of each CQL partition that lies between the bounds of a range. */
  static List<RowRange> slices(List<Partition> partitions, KeyRange range) {
    Bytes end = range.end() == null ? null : range.end().joined();
    return range.isEmpty()
        ? List.of()
        : partitions.stream()
            .<RowRange>map(
                partition -> new Slice(partition, range.first().joined(), end, range.backwards()))
            .toList();
  }

  /** The partitions between two tokens, both inclusive. */
  record Tokens(Space space, long first, long last) implements RowRange {
    /** The clause that selects the range. */
    public static final String WHERE = " WHERE token(k) >= ? AND token(k) <= ? AND space = ?";

    private static final Cql SCAN = Cql.plain("scan", SELECT + WHERE + " LIMIT ? ALLOW FILTERING");

    /** Returns the tokens of a segment, or all tokens if that is null. */
    public static Tokens of(Space space, KeyRange.@Nullable Segment segment) {
      return segment == null
          ? new Tokens(space, Space.token(0), Long.MAX_VALUE)
          : new Tokens(
              space,
              Space.token(segment.firstHash() << 32),
              Space.token((segment.endHash() << 32) - 1));
    }

    /** Returns the share of the ring that precedes a token, from 0 to 1. */
    public static double shareBefore(long token) {
      return (double) token / 0x1p64 + 0.5;
    }

    @Override
    public Request select(int limit) {
      return SCAN.on(space.cqlTable(), first, last, space.id(), limit);
    }

    @Override
    public List<RowRange> after(RowKey row) {
      return from(row.partition(), row.key().next());
    }

    private List<RowRange> from(Partition partition, Bytes key) {
      long token = partition.token();
      if (token < first) {
        return List.of(this);
      } else if (token > last) {
        return List.of();
      }
      Slice rest = new Slice(partition, key, null, false);
      return token == last ? List.of(rest) : List.of(rest, new Tokens(space, token + 1, last));
    }

    @Override
    public List<? extends RowRange> halves() {
      return first == last
          ? new Slice(space.partition(first), Bytes.EMPTY, null, false).halves()
          : splitTokens();
    }

    /** Splits a range of more than one token. */
    public List<Tokens> splitTokens() {
      long middle = first + ((last - first) >>> 1);
      return List.of(new Tokens(space, first, middle), new Tokens(space, middle + 1, last));
    }
  }

  /**
   * The rows of one partition between two joined keys.
   *
   * @param from inclusive
   * @param to exclusive; null for a forward read to the end of the partition
   */
  record Slice(Partition partition, Bytes from, @Nullable Bytes to, boolean backwards)
      implements RowRange {
    private static final String START = SELECT + " WHERE k = ? AND space = ? AND key >= ?";
    private static final Cql REST = Cql.plain("query", START + " LIMIT ?");
    private static final Cql FORWARD = Cql.plain("query", START + " AND key < ? LIMIT ?");
    private static final Cql BACKWARD =
        Cql.plain("query", START + " AND key < ? ORDER BY space DESC, key DESC LIMIT ?");

    @Override
    public Request select(int limit) {
      return to == null
          ? REST.on(partition.cqlTable(), partition.key(), partition.space(), from, limit)
          : (backwards ? BACKWARD : FORWARD)
              .on(partition.cqlTable(), partition.key(), partition.space(), from, to, limit);
    }

    @Override
    public List<RowRange> after(RowKey row) {
      return List.of(
          backwards
              ? new Slice(partition, from, row.key(), true)
              : new Slice(partition, row.key().next(), to, false));
    }

    @Override
    public List<Slice> halves() {
      Bytes middle = middle();
      if (to != null && middle.compareTo(to) >= 0) {
        return List.of();
      }
      Slice lower = new Slice(partition, from, middle, backwards);
      Slice upper = new Slice(partition, middle, to, backwards);
      return backwards ? List.of(upper, lower) : List.of(lower, upper);
    }

    /** Averages the bounds as binary fractions. */
    private Bytes middle() {
      int length = Math.max(from.length(), to == null ? 0 : to.length()) + 1;
      BigInteger end =
          to == null
              ? BigInteger.ONE.shiftLeft(length * Byte.SIZE)
              : new BigInteger(1, Arrays.copyOf(to.array(), length));
      BigInteger sum = new BigInteger(1, Arrays.copyOf(from.array(), length)).add(end);
      // The extra high bit preserves leading zero bytes.
      return Bytes.wrap(sum.shiftRight(1).setBit(length * Byte.SIZE).toByteArray())
          .slice(1, length + 1);
    }
  }
}
