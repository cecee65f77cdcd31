package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.support.concurrent.BlockingCalls;
import io.stillpoint.support.concurrent.RequestBatcher;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Chooses the query for each page of a key range. Thread-safe.
 *
 * <p>{@link RangeReader} can read any page. Two {@linkplain CappedPage capped queries} are faster:
 * {@link ShortRange}, of which concurrent ones share a statement, and {@link UniformRange}. If one
 * of them cannot produce a page, {@link RangeReader} reads it again. To make that rare, this class
 * remembers whether the latest similar page would have suited them.
 */
final class RangeRouter {
  private static final int MAX_IN_FLIGHT = 2;
  private static final long ESTIMATED_PAGE_BYTES = 64 << 10;

  /** Identifies the short ranges that can share a statement. */
  private record GroupKey(TableRevision table, int space, boolean backwards) {}

  /** Identifies requests that probably return pages of a similar size. */
  private record Shape(GroupKey group, int maxEntries) {
    static Shape of(RangeRequest request) {
      return new Shape(
          new GroupKey(request.table(), request.space(), request.range().backwards()),
          request.maxEntries());
    }
  }

  private final Supplier<Database> database;
  private final BlockingCalls calls;
  private final BulkConnections bulk;
  private final RequestBatcher<PendingRead<ShortRange, Page>> batcher;

  /** Shapes whose latest page was not short. */
  private final RecentKeys<Shape> longShapes = new RecentKeys<>();

  /** Spaces whose latest scanned page was uniform. */
  private final RecentKeys<GroupKey> uniformSpaces = new RecentKeys<>();

  /** Creates the reader, with the parameters of {@link GroupedReads}. */
  RangeRouter(
      Supplier<Database> database, Executor executor, BlockingCalls calls, BulkConnections bulk) {
    this.database = database;
    this.calls = calls;
    this.bulk = bulk;
    batcher = new RequestBatcher<>(MAX_IN_FLIGHT, executor, this::readTogether);
  }

  /** Starts reading a page without blocking. */
  CompletionStage<Page> read(RangeRequest request, Deadline deadline) {
    UniformRange scan = new UniformRange(request);
    if (scan.isSupported()) {
      return calls.submit(deadline, () -> bulk.call(deadline, () -> readScan(scan, deadline)));
    }
    ShortRange range = new ShortRange(request);
    Shape shape = Shape.of(request);
    if (!range.isSupported() || longShapes.contains(shape)) {
      return calls.submit(deadline, () -> readAlone(range, deadline));
    }
    PendingRead<ShortRange, Page> read =
        new PendingRead<>(shape.group(), range, ESTIMATED_PAGE_BYTES, deadline);
    batcher.submit(read);
    return read.result();
  }

  /** Starts reading a page of a segment through its index, without blocking. */
  CompletionStage<Optional<Page>> readIndexed(RangeRequest request, Deadline deadline) {
    return calls.submit(
        deadline, () -> bulk.call(deadline, () -> reader().indexedPage(request, deadline)));
  }

  private RangeReader reader() {
    return new RangeReader(new EntryReader(database.get()));
  }

  private Page readScan(UniformRange scan, Deadline deadline) {
    GroupKey space = Shape.of(scan.request()).group();
    EntryReader reader = new EntryReader(database.get());
    Optional<Page> capped =
        uniformSpaces.contains(space)
            ? reader.readFenced(space.table(), space.space(), scan::read, deadline)
            : Optional.empty();
    Page page = capped.orElseGet(() -> new RangeReader(reader).page(scan.request(), deadline));
    uniformSpaces.set(space, scan.fits(page));
    return page;
  }

  private Page readAlone(ShortRange range, Deadline deadline) {
    Page page = bulk.call(deadline, () -> reader().page(range.request(), deadline));
    if (range.isSupported()) {
      longShapes.set(Shape.of(range.request()), !ShortRange.fits(page));
    }
    return page;
  }

  private void readTogether(List<PendingRead<ShortRange, Page>> reads) {
    List<ShortRange> ranges = reads.stream().map(PendingRead::query).toList();
    List<Optional<Page>> pages;
    try {
      RangeRequest first = ranges.get(0).request();
      pages =
          new EntryReader(database.get())
              .readFenced(
                  first.table(),
                  first.space(),
                  session -> ShortRange.read(session, ranges),
                  RequestBatcher.earliestDeadline(reads));
    } catch (StorageException e) {
      // Each read gets its own result or error below.
      pages = Collections.nCopies(reads.size(), Optional.empty());
    }
    for (int i = 0; i < reads.size(); i++) {
      PendingRead<ShortRange, Page> read = reads.get(i);
      Optional<Page> page = pages.get(i);
      if (page.isEmpty()) {
        read.runAlone(calls, () -> readAlone(read.query(), read.deadline()));
      } else {
        read.result().complete(page.get());
      }
    }
  }
}
