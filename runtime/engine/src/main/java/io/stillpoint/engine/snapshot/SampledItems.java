package io.stillpoint.engine.snapshot;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceSnapshots;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects a snapshot that ends early without an error (RT-6). Some items, including the last in
 * scan order, are sampled before the snapshot opens. One that has the same write ID after the
 * snapshot ends has existed all along, so the snapshot must have returned it. Not thread-safe.
 */
final class SampledItems {
  private static final int PAGE_ENTRIES = 16;
  private static final long PAGE_BYTES = 1 << 20;
  private static final int MAX_PROBES = 200;
  private static final int MAX_BYTE = 0xFF;

  /** Stands for the byte after the end of a key, which sorts before every real byte. */
  private static final int NO_BYTE = -1;

  private final BackendDirectory backends;
  private final InstanceSnapshots snapshots;
  private final String instance;
  private final StoredTable table;

  /** The sampled items that the snapshot has not returned yet. */
  private final Map<EntryKey, WriteId> awaited = new HashMap<>();

  private int probes;

  /** Samples a table, for at most two seconds. A failure only makes the sample smaller. */
  SampledItems(
      BackendDirectory backends, InstanceSnapshots snapshots, String instance, StoredTable table) {
    this.backends = backends;
    this.snapshots = snapshots;
    this.instance = instance;
    this.table = table;
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      // An instance without permits opens no snapshot that could be checked.
      if (lease.service().limits().permits() > 0) {
        sampleUpToLastPartition(lease.service(), Deadline.after(Duration.ofSeconds(2)));
      }
    } catch (StorageException | ServiceException e) {
      // The open call reports a lasting problem.
    }
  }

  /** Scans cannot run backward, so this searches for the greatest partition key byte by byte. */
  private void sampleUpToLastPartition(StorageEngine storage, Deadline deadline) {
    Bytes greatest = probe(storage, new KeyRange.OfSpace(null, null), deadline);
    if (greatest == null) {
      return;
    }
    // Includes the position after the last byte, because a longer key may follow.
    for (int at = 0; at <= greatest.length(); at++) {
      greatest = maximizeByte(storage, greatest, at, deadline);
    }
    // A single partition can be read backward, which yields the last item.
    probe(storage, new KeyRange.OfPartition(greatest, SortRange.ALL, true), deadline);
  }

  /**
   * Finds, by binary search, a partition key with the greatest byte at one position, among those
   * that agree with {@code known} before it. If the backend scans in token order, a probe's result
   * is unrelated to its start, and the search only yields a random sample.
   */
  private Bytes maximizeByte(StorageEngine storage, Bytes known, int at, Deadline deadline) {
    Bytes prefix = known.slice(0, at);
    Bytes greatest = known;
    // Some key has the byte low, and none has a byte above high.
    int low = at < known.length() ? known.at(at) & 0xFF : NO_BYTE;
    int high = MAX_BYTE;
    // Most positions have nothing greater, so the first probe tries the next value.
    int guess = low + 1;
    while (low < high && probes < MAX_PROBES) {
      Bytes from = prefix.concat(Bytes.wrap(new byte[] {(byte) guess}));
      Bytes found =
          probe(storage, new KeyRange.OfSpace(new EntryKey(from, Bytes.EMPTY), null), deadline);
      if (found != null && found.compareTo(from) >= 0 && found.startsWith(prefix)) {
        greatest = found;
        low = found.at(at) & 0xFF;
      } else {
        high = guess - 1;
      }
      guess = (low + high + 1) / 2;
    }
    return greatest;
  }

  /** Samples one page. Returns the partition key of its last item, or null if it is empty. */
  private @Nullable Bytes probe(StorageEngine storage, KeyRange range, Deadline deadline) {
    probes++;
    RangeRequest request =
        new RangeRequest(
            table.at(), Spaces.ITEMS, range, PAGE_ENTRIES, PAGE_BYTES, Fetch.KEYS, true);
    List<Entry> page = Stages.await(storage.range(request, deadline)).entries();
    page.forEach(item -> awaited.put(item.key(), item.writeId()));
    return page.isEmpty() ? null : page.getLast().key().partition();
  }

  /**
   * Notes an item of the snapshot or, given null, its end. Clients may have deleted the items that
   * are still awaited then.
   *
   * @throws StorageException if one of those is unchanged
   */
  void check(@Nullable Entry item) {
    if (item != null) {
      awaited.remove(item.key());
      return;
    }
    for (EntryKey key : awaited.keySet()) {
      Entry current = current(key);
      if (current != null && current.writeId().equals(awaited.get(key))) {
        throw snapshots.reportWrongAnswer(
            "opened a snapshot of '"
                + table.name()
                + "' that ended before it had returned every item");
      }
    }
  }

  private @Nullable Entry current(EntryKey key) {
    Deadline deadline = Deadline.after(Duration.ofSeconds(5));
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      StoredTable now = lease.service().describe(table.id(), deadline).orElse(table);
      ReadKey address = new ReadKey(table.id(), Spaces.ITEMS, key);
      return Stages.await(lease.service().read(List.of(now.at()), List.of(address), true, deadline))
          .get(0);
    } catch (StaleRevisionException e) {
      // The table was deleted or has just been altered, which proves nothing.
      return null;
    }
  }
}
