package io.stillpoint.support.embedded;

import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.embedded.GuardedStore.View;
import io.stillpoint.support.snapshot.PagedSnapshot;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Serves each snapshot of a table from one view of the store. Thread-safe. */
final class Snapshots implements SnapshotEngine {
  private static final int PAGE_ENTRIES = 100;
  private static final long PAGE_BYTES = 1 << 20;

  private final GuardedStore store;
  private final Permits permits;
  private final Set<Reader> readers = ConcurrentHashMap.newKeySet();

  Snapshots(GuardedStore store, Permits permits) {
    this.store = store;
    this.permits = permits;
  }

  @Override
  public TableSnapshot openTableSnapshot(String account, String name, Deadline deadline) {
    if (deadline.hasPassed()) {
      throw new TransientException("the deadline passed");
    }
    View view = store.view();
    Reader reader;
    try {
      Table table =
          Table.named(view, account, name)
              .orElseThrow(() -> new TableNotFoundException("Table not found: " + name));
      reader = new Reader(table, view, permits.take(Permits.Kind.SNAPSHOT));
    } catch (RuntimeException e) {
      view.close();
      throw e;
    }
    readers.add(reader);
    if (store.isStopped()) {
      reader.expire(Calls.STOPPED);
    }
    return reader;
  }

  /** Ends all snapshots of a stopped store, which closes their views later. Does not block. */
  void abort() {
    readers.forEach(reader -> reader.expire(Calls.STOPPED));
  }

  private final class Reader extends PagedSnapshot {
    private final Table source;
    private final View view;
    private final Runnable releasePermit;
    private final AtomicReference<@Nullable String> endReason = new AtomicReference<>();

    Reader(Table source, View view, Runnable releasePermit) {
      super(source.stored(), true, new SnapshotMarker("opened", Instant.now().toString()));
      this.source = source;
      this.view = view;
      this.releasePermit = releasePermit;
    }

    @Override
    protected PageReader openReader(int space, boolean anyOrder) {
      AtomicReference<EntryKey> from = new AtomicReference<>(EntryKey.LEAST);
      return () -> fetch(space, from);
    }

    private Page fetch(int space, AtomicReference<EntryKey> from) {
      PageBuilder builder = new PageBuilder(PAGE_ENTRIES, PAGE_BYTES, Fetch.VALUES);
      try {
        source.space(space).scan(view, new KeyRange.OfSpace(from.get(), null), builder::offer);
      } catch (TransientException e) {
        throw new SnapshotExpiredException(Calls.STOPPED, e);
      }
      var page = builder.build();
      ArrayDeque<Entry> entries = new ArrayDeque<>(page.entries());
      if (page.more()) {
        from.set(entries.getLast().key().next());
      }
      return new Page(entries, !page.more());
    }

    @Override
    protected @Nullable String endReason() {
      return endReason.get();
    }

    void expire(String reason) {
      endReason.compareAndSet(null, reason);
      readers.remove(this);
      releasePermit.run();
    }

    @Override
    protected void end(End how, String reason) {
      expire(reason);
      view.close();
    }
  }
}
