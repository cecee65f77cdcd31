package io.stillpoint.engine.backup.continuous;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the last version of each key in a long sequence, using about two bits of heap per version.
 * It partitions the keys into a temporary file, and then resolves one partition at a time. Not
 * thread-safe.
 */
final class LatestVersions implements AutoCloseable {
  private static final int VERSIONS_PER_PARTITION = 100_000;
  private static final int BLOCK_BYTES = 512 * (ItemVersion.DIGEST_LENGTH + Integer.BYTES);

  private final BitSet live = new BitSet();
  private final List<Partition> partitions = new ArrayList<>();
  private @Nullable FileChannel spill;

  /** The offsets of a partition's full blocks in the file, and its last block. */
  private record Partition(List<Long> offsets, ByteBuffer tail) {}

  LatestVersions(int versions) {
    for (int i = 0; i <= versions / VERSIONS_PER_PARTITION; i++) {
      partitions.add(new Partition(new ArrayList<>(), ByteBuffer.allocate(BLOCK_BYTES)));
    }
  }

  /** Adds a version, whose index must be greater than that of all earlier ones. */
  void add(int index, ItemVersion version) throws IOException {
    live.set(index, !version.json().isEmpty());
    Partition partition =
        partitions.get(
            Math.floorMod(ByteBuffer.wrap(version.digest().array()).getInt(), partitions.size()));
    ByteBuffer block = partition.tail().put(version.digest().array()).putInt(index);
    if (!block.hasRemaining()) {
      if (spill == null) {
        spill =
            FileChannel.open(
                Files.createTempFile("stillpoint-restore", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      partition.offsets().add(spill.position());
      block.flip();
      while (block.hasRemaining()) {
        spill.write(block);
      }
      block.clear();
    }
  }

  /** Resolves one partition, after all versions have been added. Returns false if none was left. */
  boolean resolveNext() throws IOException {
    if (partitions.isEmpty()) {
      return false;
    }
    Partition partition = partitions.remove(partitions.size() - 1);
    Map<UUID, Integer> latest = new HashMap<>();
    for (long offset : partition.offsets()) {
      resolve(
          ByteBuffer.wrap(
              Channels.newInputStream(requireNonNull(spill).position(offset))
                  .readNBytes(BLOCK_BYTES)),
          latest);
    }
    resolve(partition.tail().flip(), latest);
    return true;
  }

  private void resolve(ByteBuffer block, Map<UUID, Integer> latest) {
    while (block.hasRemaining()) {
      Integer superseded = latest.put(new UUID(block.getLong(), block.getLong()), block.getInt());
      if (superseded != null) {
        live.clear(superseded);
      }
    }
  }

  /**
   * Returns the indexes of the last versions, except deletions. Valid once every partition is
   * resolved.
   */
  BitSet live() {
    return live;
  }

  /** Deletes the temporary file. */
  @Override
  public void close() {
    try {
      if (spill != null) {
        spill.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
