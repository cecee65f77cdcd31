package io.stillpoint.mongodb.storage;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.entry.EntryDocuments;
import io.stillpoint.mongodb.entry.EntryScan;
import io.stillpoint.support.concurrent.LargeReads;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the chunks of one page, and one entry beyond it unless the range ends first. Not
 * thread-safe.
 */
final class PageScan {
  private static final int MAX_CHUNK_ENTRIES = 16_384;

  private final RangeRequest request;
  private final EntryScan scan;
  private final List<Entry> entries = new ArrayList<>();
  private long remainingBytes;
  private boolean full;

  PageScan(RangeRequest request, EntryScan scan) {
    this.request = request;
    this.scan = scan;
    remainingBytes = request.maxBytes();
  }

  EntryScan scan() {
    return scan;
  }

  boolean isComplete() {
    return full || scan.isExhausted();
  }

  /** Adds a chunk that the scan has read. */
  void add(List<Entry> chunk) {
    for (Entry entry : chunk) {
      entries.add(entry);
      if (entries.size() > request.maxEntries() || remainingBytes <= 0) {
        full = true;
        return;
      }
      remainingBytes -= EntryDocuments.bytes(entry);
    }
  }

  /** Reads the chunks that are still missing. Takes the turn if their values prove large. */
  void finish(DocumentReader reader, LargeReads.Turn turn) {
    while (!isComplete()) {
      int wanted = Math.min(MAX_CHUNK_ENTRIES, request.maxEntries() - entries.size()) + 1;
      long bytes = Math.max(0, remainingBytes);
      if (scan.hasMetLargeValue()) {
        turn.take();
        add(scan.next(reader, wanted, bytes));
      } else {
        add(scan.next(limited(reader, turn, wanted, bytes), wanted, bytes));
      }
    }
  }

  /** The engine has reserved the page's own bytes, so a chunk may have those in addition. */
  private DocumentReader limited(
      DocumentReader reader, LargeReads.Turn turn, int wanted, long bytes) {
    long allowed = Math.min(bytes, Integer.MAX_VALUE) + LargeReads.BYTES_PER_CALL;
    return request.fetch() == Fetch.VALUES
        ? EntryDocuments.withValuesUpTo(turn.valueLimit(allowed, scan.limit(wanted, bytes)), reader)
        : reader;
  }

  Page page() {
    return Page.of(entries, request);
  }
}
