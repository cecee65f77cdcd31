package io.stillpoint.mongodb.storage;

import com.mongodb.MongoException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.mongodb.catalog.Catalog;
import io.stillpoint.mongodb.catalog.FencedTables;
import io.stillpoint.mongodb.catalog.TableRecord;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.MongoErrors;
import io.stillpoint.mongodb.entry.EntryDocuments;
import io.stillpoint.mongodb.entry.EntryScan;
import io.stillpoint.mongodb.entry.SegmentIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Supplier;

/** Reads pages of key ranges. Thread-safe. Use it on worker threads. */
final class RangeReader {
  private static final int MAX_CHUNK_ENTRIES = 16_384;

  private final Database database;
  private final FencedTables tables;

  /**
   * The entry size last seen in each space, by hash, or 0. A collision only affects the size of a
   * query.
   */
  private final AtomicIntegerArray entrySizes = new AtomicIntegerArray(1024);

  RangeReader(Database database, FencedTables tables) {
    this.database = database;
    this.tables = tables;
  }

  Page read(RangeRequest request, Deadline deadline) {
    return read(request, false, deadline);
  }

  /** Reads a page of a segment through its index. Returns empty unless that is complete. */
  Optional<Page> readIndexed(RangeRequest request, Deadline deadline) {
    try {
      return Optional.of(read(request, true, deadline));
    } catch (MongoException e) {
      if (e.getCode() != MongoErrors.BAD_VALUE) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Builds a table's segment index, unless the table is being deleted. */
  void buildIndex(TableId table, Deadline deadline) {
    Supplier<Optional<TableRecord>> current =
        () -> database.read(true, deadline, view -> Catalog.find(view, table));
    TableRecord record = current.get().orElse(null);
    if (record != null && record.table().state() == TableState.LIVE) {
      SegmentIndex.build(database, record.collection(), deadline);
      if (current.get().filter(now -> now.collection().equals(record.collection())).isEmpty()) {
        // The build may have recreated the collection of a deleted table.
        database.drop(record.collection(), deadline);
      }
    }
  }

  private Page read(RangeRequest request, boolean indexed, Deadline deadline) {
    return database.read(
        request.consistent(),
        deadline,
        view -> {
          TableRecord record = tables.resolve(request.table(), deadline);
          String fence =
              tables.fenceNear(record, EntryDocuments.id(request.space(), request.range().first()));
          view.prepare(
              reader -> {
                scan(reader, record, request, indexed);
                reader.findById(record.collection(), fence);
              });
          List<Entry> entries = scan(view, record, request, indexed);
          tables.check(view, record, fence);
          record.requireSpace(request.space());
          return Page.of(entries, request);
        });
  }

  /** Reads at least one entry beyond the page, unless the range ends first. */
  private List<Entry> scan(
      DocumentReader reader, TableRecord record, RangeRequest request, boolean indexed) {
    int slot =
        Math.floorMod(
            Objects.hash(record.collection(), request.space(), request.fetch()),
            entrySizes.length());
    int lastSize = entrySizes.get(slot);
    EntryScan scan =
        new EntryScan(
            record.collection(),
            request.space(),
            request.range(),
            request.fetch(),
            lastSize == 0 ? EntryScan.DEFAULT_ENTRY_BYTES : lastSize,
            "range");
    if (indexed) {
      scan.useSegmentIndex();
    }
    List<Entry> entries = new ArrayList<>();
    long remainingBytes = request.maxBytes();
    while (!scan.isExhausted()) {
      int wanted = Math.min(MAX_CHUNK_ENTRIES, request.maxEntries() - entries.size()) + 1;
      List<Entry> chunk = scan.next(reader, wanted, Math.max(0, remainingBytes));
      entrySizes.set(slot, scan.entryBytes());
      for (Entry entry : chunk) {
        entries.add(entry);
        if (entries.size() > request.maxEntries() || remainingBytes <= 0) {
          return entries;
        }
        remainingBytes -= EntryDocuments.bytes(entry);
      }
    }
    return entries;
  }
}
