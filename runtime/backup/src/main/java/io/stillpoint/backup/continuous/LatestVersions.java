package io.stillpoint.backup.continuous;

import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Finds the last version of each key in a long sequence, using about two bits of heap per version.
 * It partitions the keys into a temporary file, and then resolves one partition at a time. Not
 * thread-safe.
 */
final class LatestVersions implements AutoCloseable {
  private final BitSet live = new BitSet();
  private final SpillFile spill;

  LatestVersions(int versions) {
    spill = new SpillFile(versions, Integer.BYTES);
  }

  /** Adds a version, whose index must be greater than that of all earlier ones. */
  void add(int index, ItemVersion version) throws IOException {
    live.set(index, !version.json().isEmpty());
    spill.add(version.digest(), value -> value.putInt(index));
  }

  /** Resolves one partition, after all versions have been added. Returns false if none was left. */
  boolean resolveNext() throws IOException {
    Map<UUID, Integer> latest = new HashMap<>();
    return spill.readNext((key, value) -> {
      Integer superseded = latest.put(key, value.getInt());
      if (superseded != null) {
        live.clear(superseded);
      }
    });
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
    spill.close();
  }
}
