package io.stillpoint.mongodb.storage;

import com.mongodb.MongoException;
import io.stillpoint.api.storage.Deadline;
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
import io.stillpoint.support.concurrent.LargeReads;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Supplier;

/** Reads pages of key ranges. Thread-safe. Use it on worker threads. */
final class RangeReader {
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
    try (LargeReads.Turn turn = database.largeReads().newTurn(deadline)) {
      return read(request, indexed, turn, deadline);
    }
  }

  private Page read(
      RangeRequest request, boolean indexed, LargeReads.Turn turn, Deadline deadline) {
    return database.read(
        request.consistent(),
        deadline,
        view -> {
          TableRecord record = tables.resolve(request.table(), deadline);
          String fence =
              tables.fenceNear(record, EntryDocuments.id(request.space(), request.range().first()));
          view.prepare(reader -> {
            scan(reader, record, request, indexed, turn);
            reader.findById(record.collection(), fence);
          });
          Page page = scan(view, record, request, indexed, turn);
          tables.check(view, record, fence);
          record.requireSpace(request.space());
          return page;
        });
  }

  private Page scan(
      DocumentReader reader,
      TableRecord record,
      RangeRequest request,
      boolean indexed,
      LargeReads.Turn turn) {
    PageScan page = start(record, request);
    if (indexed) {
      page.scan().useSegmentIndex();
    }
    page.finish(reader, turn);
    noteEntryBytes(request, page);
    return page.page();
  }

  /** Prepares to read a page. Does not block. */
  PageScan start(TableRecord record, RangeRequest request) {
    return new PageScan(
        request,
        new EntryScan(
            record.collection(),
            request.space(),
            request.range(),
            request.fetch(),
            entryBytes(request),
            "range"));
  }

  /** Returns the expected size of a request's entries. Does not block. */
  int entryBytes(RangeRequest request) {
    int lastSize = entrySizes.get(slot(request));
    return lastSize == 0 ? EntryScan.DEFAULT_ENTRY_BYTES : lastSize;
  }

  void noteEntryBytes(RangeRequest request, PageScan page) {
    entrySizes.set(slot(request), page.scan().entryBytes());
  }

  private int slot(RangeRequest request) {
    return Math.floorMod(
        Objects.hash(request.table().table(), request.space(), request.fetch()),
        entrySizes.length());
  }
}
