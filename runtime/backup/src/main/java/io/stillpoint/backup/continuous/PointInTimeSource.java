package io.stillpoint.backup.continuous;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.backup.files.ItemSource;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.backup.store.HeapLimit;
import io.stillpoint.backup.store.ReadableStore;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.protocol.model.StoredItem;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;

/**
 * Supplies each item of a table as of one time, from the archive alone. Each file of the base and
 * of the log is one part.
 */
final class PointInTimeSource implements ItemSource {
  private final ReadableStore store;
  private final long end;
  private final List<ArchiveFile> files;

  /** The index of each file's first version, followed by the number of all versions. */
  private final List<Integer> offsets = new ArrayList<>(List.of(0));

  private final LatestVersions versions;
  private int indexedFiles;

  /** Lists the files that the time needs, without reading them. */
  PointInTimeSource(ReadableStore store, String folder, Instant time) {
    this(store, filesFor(store, folder, time), WriteTimes.of(time));
  }

  /** Supplies the last version of each item in some files, of those before a time of the log. */
  PointInTimeSource(ReadableStore store, List<ArchiveFile> files, long end) {
    this.store = store;
    this.files = files;
    this.end = end;
    HeapLimit limit = HeapLimit.forContent(files.isEmpty() ? "" : files.get(0).folder());
    for (ArchiveFile file : files) {
      // LatestVersions takes two bits for each version that a file's name declares.
      limit.charge(file.count() / 4);
      offsets.add(Math.addExact(offsets.get(offsets.size() - 1), file.count()));
    }
    versions = new LatestVersions(offsets.get(files.size()));
  }

  private static List<ArchiveFile> filesFor(ReadableStore store, String folder, Instant time) {
    long end = WriteTimes.of(time);
    Archive archive =
        Archive.load(store, folder)
            .filter(found -> found.cycleAt(time) >= 0 && !time.isAfter(found.latest()))
            .orElseThrow(
                () ->
                    new BackupException(
                        "The archive " + folder + " no longer covers " + time + "."));
    int first = archive.cycleAt(time);
    List<ArchiveFile> files =
        new ArrayList<>(archive.cycles().get(first).base().files(store, archive.dataFolder()));
    // While a backlog is archived, records can land in any later cycle.
    for (Cycle cycle : archive.cycles().subList(first, archive.cycles().size())) {
      List<ArchiveFile> log = cycle.log().files(store, archive.dataFolder());
      log.stream().filter(file -> file.time() < end).forEach(files::add);
      if (log.stream().anyMatch(file -> file.time() >= end)) {
        break;
      }
    }
    return files;
  }

  /** Verifies every file and determines which versions were current. */
  @Override
  public boolean prepare(Deadline until) {
    try {
      do {
        if (indexedFiles < files.size()) {
          index(indexedFiles++);
        } else if (!versions.resolveNext()) {
          close();
          return true;
        }
      } while (!until.hasPassed());
      return false;
    } catch (IOException e) {
      throw new BackupException("Cannot use the temporary directory: " + e, false, e);
    }
  }

  private void index(int part) throws IOException {
    int index = offsets.get(part);
    for (ItemVersion version : files.get(part).read(store)) {
      if (version.time() < end) {
        versions.add(index, version);
      }
      index++;
    }
  }

  @Override
  public int parts() {
    return files.size();
  }

  @Override
  public long estimatedItems() {
    return versions.live().cardinality();
  }

  @Override
  public Items open(int part) {
    BitSet live = versions.live().get(offsets.get(part), offsets.get(part + 1));
    List<ItemVersion> all = live.isEmpty() ? List.of() : files.get(part).read(store);
    Iterator<ItemVersion> selected = live.stream().mapToObj(all::get).iterator();
    return () ->
        selected.hasNext() ? StoredItem.of(CanonicalJson.decodeItem(selected.next().json())) : null;
  }

  @Override
  public void close() {
    versions.close();
  }
}
