package io.stillpoint.tck.model;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Provides the keys and sizes at which an error of one shows. Random ones almost never do. */
public final class Boundaries {
  private static final byte[] OCTETS = {0x00, (byte) 0xFF, 0x7F, (byte) 0x80, 0x01};

  /**
   * Numbers whose eight bytes hash to the edge of a segment for small totals. Finding each takes
   * billions of attempts. The comments give the hashes.
   */
  private static final long[] KNOWN_EDGES = {
    0x5F71E065L, // 00000000
    0x3C25D75L, // ffffffff
    0x3CB64CD3L, // 80000000
    0xB3C6DAA1L, // 40000000
    0x46CF9A68L, // 3fffffff
    0x5B5CCBB8L, // 55555556
    0x4027D504L, // aaaaaaab
    0x15400AA4L, // aaaaaaaa
    0x3A9480A1L, // 66666667
    0x2449549L, // 66666666
    0xA386C30EL, // 20000000
    0x9B4DDA1L, // 1fffffff
    0x87953555L, // 24924925
    0x31027282L, // 49249249
  };

  /** Of 65,536 segments or more, this many attempts find about two keys for each kind of edge. */
  private static final int ATTEMPTS = 150_000;

  private static final int KEYS_PER_EDGE = 4;

  private Boundaries() {}

  /** A partition key whose hash is the first or the last of a segment. */
  public record Edge(Bytes partition, KeyRange.Segment segment, boolean first) {
    /** Returns the segment across the boundary. The first and the last segment are neighbors. */
    public KeyRange.Segment neighbor() {
      int number = segment.number() + (first ? -1 : 1);
      return new KeyRange.Segment(Math.floorMod(number, segment.total()), segment.total());
    }
  }

  /**
   * Returns the shortest strings of extreme bytes: "", 00, ff, 7f, 80, 01, 0000, 00ff and so on.
   */
  public static List<Bytes> byteStrings(int count) {
    List<Bytes> strings = new ArrayList<>(List.of(Bytes.EMPTY));
    for (int i = 0; strings.size() < count; i++) {
      Bytes octet = Bytes.wrap(new byte[] {OCTETS[i % OCTETS.length]});
      strings.add(strings.get(i / OCTETS.length).concat(octet));
    }
    return strings;
  }

  /** Returns the usual sizes of chunks and buffers up to a limit, each with its two neighbors. */
  public static List<Integer> sizes(int limit) {
    IntStream binary = IntStream.iterate(2, size -> size <= limit, size -> size * 2);
    IntStream decimal = IntStream.of(10, 25, 50, 100, 200, 250, 500, 1_000, 2_000, 10_000, 100_000);
    return IntStream.concat(binary, decimal)
        .flatMap(size -> IntStream.of(size - 1, size, size + 1))
        .filter(size -> size <= limit)
        .distinct()
        .sorted()
        .boxed()
        .toList();
  }

  public static KeyRange.Segment segmentOf(Bytes partition, int total) {
    return segmentOf(hash(partition), total);
  }

  private static KeyRange.Segment segmentOf(long hash, int total) {
    return new KeyRange.Segment((int) ((hash * total) >>> 32), total);
  }

  /** Returns keys on both sides of segment boundaries, for each total number of segments. */
  public static List<Edge> segmentEdges(List<Integer> totals) {
    long[] counted = LongStream.range(0, ATTEMPTS).toArray();
    // The known edges fall on whole hashes for round totals, and the others between two hashes.
    return Stream.of(KNOWN_EDGES, counted)
        .flatMap(numbers -> edgesAmong(numbers, totals).stream())
        .toList();
  }

  private static List<Edge> edgesAmong(long[] numbers, List<Integer> totals) {
    long[] hashes = LongStream.of(numbers).map(number -> hash(partition(number))).toArray();
    List<Edge> edges = new ArrayList<>();
    for (int total : totals) {
      for (boolean first : List.of(true, false)) {
        int outward = first ? -1 : 1;
        IntStream.range(0, numbers.length)
            .filter(i -> (hashes[i] * total) >> 32 != ((hashes[i] + outward) * total) >> 32)
            .limit(KEYS_PER_EDGE)
            .forEach(i ->
                edges.add(new Edge(partition(numbers[i]), segmentOf(hashes[i], total), first)));
      }
    }
    return edges;
  }

  private static Bytes partition(long number) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  private static long hash(Bytes partition) {
    return Integer.toUnsignedLong(EntryHeader.segmentHash(partition));
  }
}
