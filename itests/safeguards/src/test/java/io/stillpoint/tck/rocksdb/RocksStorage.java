package io.stillpoint.tck.rocksdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.BlockingCalls;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.snapshot.PagedSnapshot;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Model;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A backend as a vendor would write it on RocksDB, into which mutants plant typical defects.
 * Writers share one lock, and readers use RocksDB's snapshots.
 */
final class RocksStorage implements StorageEngine, SnapshotEngine, BackendUnderTest.Instance {
  private static final int PERMITS = 4;
  private static final Bytes DEPLOYMENT = Bytes.utf8("c");
  private static final Bytes TABLES = Bytes.utf8("t");

  static {
    RocksDB.loadLibrary();
  }

  private final Options options = new Options().setCreateIfMissing(true);
  private final WriteOptions synced = new WriteOptions().setSync(true);
  private final ReadOptions latest = new ReadOptions();
  private final BlockingCalls calls = new BlockingCalls("stillpoint-rocksdb-call", 8);
  private final Set<Reader> readers = ConcurrentHashMap.newKeySet();
  private final AtomicInteger permits = new AtomicInteger(PERMITS);
  private final AtomicInteger running = new AtomicInteger();
  private final Object writer = new Object();
  private final FileChannel ownership;
  private final RocksDB db;
  private volatile boolean stopped;

  private interface Call<T> {
    T run() throws RocksDBException;
  }

  private interface Read<T> {
    T run(ReadOptions view) throws RocksDBException;
  }

  private interface Changes {
    void addTo(WriteBatch write) throws RocksDBException;
  }

  RocksStorage(Path folder) throws IOException {
    // RocksDB's own lock does not exclude a second copy of its native library in this process.
    ownership =
        FileChannel.open(
            folder.resolve("owner"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (ownership.tryLock() == null) {
        throw new IOException("the database is in use");
      }
      db = RocksDB.open(options, folder.toString());
    } catch (RocksDBException | IOException | OverlappingFileLockException e) {
      ownership.close();
      throw new IOException(e);
    }
  }

  private <T> T call(Deadline deadline, Call<T> call) {
    running.incrementAndGet();
    try {
      if (stopped || deadline.hasPassed()) {
        throw new TransientException("the instance was stopped, or the deadline passed");
      }
      return call.run();
    } catch (RocksDBException e) {
      throw new InternalException("cannot read", e);
    } finally {
      running.decrementAndGet();
    }
  }

  private <T> T locked(Deadline deadline, Call<T> call) {
    synchronized (writer) {
      return call(deadline, call);
    }
  }

  private <T> T atOneInstant(Deadline deadline, Read<T> read) {
    return call(
        deadline,
        () -> {
          Snapshot instant = db.getSnapshot();
          try (ReadOptions view = new ReadOptions().setSnapshot(instant)) {
            return read.run(view);
          } finally {
            db.releaseSnapshot(instant);
          }
        });
  }

  private void write(WriteOptions how, Changes changes) {
    try (WriteBatch write = new WriteBatch()) {
      changes.addTo(write);
      db.write(how, write);
    } catch (RocksDBException e) {
      throw new OutcomeUnknownException("cannot write: " + e);
    }
  }

  private static Bytes prefix(TableId table) {
    return Bytes.utf8("e" + table);
  }

  private static Bytes prefix(TableId table, int space) {
    return prefix(table).concat(Bytes.wrap(ByteBuffer.allocate(4).putInt(space).array()));
  }

  private static byte[] key(TableId table, int space, EntryKey key) {
    return prefix(table, space).concat(key.joined()).array();
  }

  private static byte[] key(TableId table) {
    return TABLES.concat(Bytes.utf8(table.toString())).array();
  }

  private static Entry entry(EntryKey key, byte[] stored) {
    return stored == null
        ? null
        : new Entry(
            key,
            WriteId.of(Arrays.copyOf(stored, 16)),
            Bytes.wrap(stored).slice(16, stored.length));
  }

  private static byte[] encode(StoredTable table) {
    String spaces = table.spaces().stream().map(String::valueOf).collect(Collectors.joining(","));
    String head =
        String.join(
            " ",
            table.id().toString(),
            table.account(),
            table.name(),
            "" + table.revision(),
            spaces,
            "");
    return Bytes.utf8(head).concat(table.document()).array();
  }

  private static StoredTable decode(byte[] stored) {
    String[] parts = new String(stored, StandardCharsets.ISO_8859_1).split(" ", 6);
    Set<Integer> spaces =
        Stream.of(parts[4].split(",")).map(Integer::valueOf).collect(Collectors.toSet());
    Bytes document = Bytes.wrap(parts[5].getBytes(StandardCharsets.ISO_8859_1));
    return new StoredTable(
        TableId.of(parts[0]),
        parts[1],
        parts[2],
        Long.parseLong(parts[3]),
        TableState.LIVE,
        spaces,
        document);
  }

  private Optional<StoredTable> find(ReadOptions view, TableId table) throws RocksDBException {
    return Optional.ofNullable(db.get(view, key(table))).map(RocksStorage::decode);
  }

  private List<StoredTable> list(ReadOptions view) throws RocksDBException {
    List<StoredTable> tables = new ArrayList<>();
    try (RocksIterator records = db.newIterator(view)) {
      for (records.seek(TABLES.array()); records.isValid(); records.next()) {
        tables.add(decode(records.value()));
      }
      records.status();
    }
    tables.sort(Comparator.comparing(StoredTable::account).thenComparing(StoredTable::name));
    return tables;
  }

  private Optional<StoredTable> named(ReadOptions view, String account, String name)
      throws RocksDBException {
    return list(view).stream()
        .filter(table -> table.account().equals(account) && table.name().equals(name))
        .findAny();
  }

  private StoredTable existing(TableId table) throws RocksDBException {
    return find(latest, table).orElseThrow(() -> new TableNotFoundException("no table " + table));
  }

  private CommitOutcome.Stale fence(ReadOptions view, List<TableRevision> tables)
      throws RocksDBException {
    for (TableRevision planned : tables) {
      CommitOutcome.Stale stale = planned.fence(find(view, planned.table()).orElse(null));
      if (stale != null) {
        return stale;
      }
    }
    return null;
  }

  private void requireCurrent(ReadOptions view, List<TableRevision> tables)
      throws RocksDBException {
    CommitOutcome.Stale stale = fence(view, tables);
    if (stale != null) {
      throw stale.exception();
    }
  }

  private void requireSpace(ReadOptions view, TableId table, int space) throws RocksDBException {
    if (find(view, table).filter(found -> !found.spaces().contains(space)).isPresent()) {
      throw new InternalException("no space " + space);
    }
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    return locked(
        deadline,
        () -> {
          if (db.get(DEPLOYMENT.array()) == null) {
            write(synced, write -> write.put(DEPLOYMENT.array(), Bytes.utf8(deployment).array()));
          }
          return Bytes.wrap(db.get(DEPLOYMENT.array())).utf8();
        });
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return locked(
        deadline,
        () -> {
          if (find(latest, table.id()).isEmpty()) {
            if (named(latest, table.account(), table.name()).isPresent()) {
              throw new TableInUseException("Table already exists: " + table.name());
            }
            write(synced, write -> write.put(key(table.id()), encode(StoredTable.created(table))));
          }
          return existing(table.id());
        });
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return call(deadline, () -> find(latest, table));
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return call(deadline, () -> list(latest));
  }

  @Override
  public StoredTable alter(
      TableId table,
      long expectedRevision,
      Bytes document,
      Set<Integer> spaces,
      Deadline deadline) {
    return locked(
        deadline,
        () -> {
          StoredTable old = existing(table);
          StoredTable altered = old.altered(expectedRevision, document, spaces);
          write(
              synced,
              write -> {
                write.put(key(table), encode(altered));
                for (int space : old.spaces()) {
                  if (!altered.spaces().contains(space)) {
                    write.deleteRange(
                        prefix(table, space).array(), prefix(table, space + 1).array());
                  }
                }
              });
          return altered;
        });
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    return locked(
        deadline,
        () -> {
          TableId id = existing(table.table()).deleting(table.revision()).id();
          write(
              synced,
              write -> {
                write.delete(key(id));
                write.deleteRange(prefix(id).array(), prefix(id).prefixEnd().array());
              });
          return Optional.empty();
        });
  }

  @Override
  public CompletionStage<List<Entry>> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return calls.submit(
        deadline,
        () ->
            atOneInstant(
                deadline,
                view -> {
                  requireCurrent(view, tables);
                  List<Entry> entries = new ArrayList<>();
                  for (ReadKey at : keys) {
                    requireSpace(view, at.table(), at.space());
                    entries.add(lookUp(view, at.table(), at.space(), at.key()));
                  }
                  return entries;
                }));
  }

  private Entry lookUp(ReadOptions view, TableId table, int space, EntryKey key)
      throws RocksDBException {
    return entry(key, db.get(view, key(table, space, key)));
  }

  @Override
  public CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    return calls.submit(
        deadline,
        () ->
            atOneInstant(
                deadline,
                view -> {
                  requireCurrent(view, List.of(request.table()));
                  requireSpace(view, request.table().table(), request.space());
                  return Page.of(
                      scan(
                          view,
                          request.table().table(),
                          request.space(),
                          request.range(),
                          request.maxEntries() + 1L),
                      request);
                }));
  }

  private List<Entry> scan(ReadOptions view, TableId table, int space, KeyRange range, long limit)
      throws RocksDBException {
    Bytes first = Bytes.wrap(key(table, space, range.first()));
    Bytes end =
        range.end() == null ? prefix(table, space + 1) : Bytes.wrap(key(table, space, range.end()));
    List<Entry> entries = new ArrayList<>();
    try (RocksIterator cursor = db.newIterator(view)) {
      if (range.backwards()) {
        cursor.seekForPrev(end.array());
      } else {
        cursor.seek(first.array());
      }
      Runnable step = range.backwards() ? cursor::prev : cursor::next;
      for (; cursor.isValid() && entries.size() < limit; step.run()) {
        Bytes stored = Bytes.wrap(cursor.key());
        if (stored.compareTo(first) < 0 || stored.compareTo(end) > 0) {
          break;
        } else if (!stored.equals(end)) {
          EntryKey key =
              EntryKey.split(stored.slice(prefix(table, space).length(), stored.length()));
          if (range.segment() == null || range.segment().contains(key)) {
            entries.add(entry(key, cursor.value()));
          }
        }
      }
      cursor.status();
    }
    return entries;
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    return calls.commit(
        deadline,
        () -> {
          batch.requireWithin(limits().maxBatchEntries(), limits().maxBatchBytes());
          return locked(deadline, () -> apply(batch));
        });
  }

  private CommitOutcome apply(Batch batch) throws RocksDBException {
    CommitOutcome.Stale stale = fence(latest, batch.tables());
    if (stale != null) {
      return stale;
    }
    List<Entry> current = new ArrayList<>();
    for (Change change : batch.changes()) {
      requireSpace(latest, change.table(), change.space());
      current.add(lookUp(latest, change.table(), change.space(), change.key()));
    }
    Iterator<Entry> inOrder = current.iterator();
    CommitOutcome outcome = batch.evaluate(change -> inOrder.next());
    if (outcome instanceof CommitOutcome.Applied) {
      store(batch.writeId(), batch.changes());
    }
    return outcome;
  }

  private void store(WriteId id, List<Change> changes) {
    write(
        synced,
        commit -> {
          for (Change change : changes) {
            byte[] key = key(change.table(), change.space(), change.key());
            if (change.kind() == Change.Kind.PUT) {
              commit.put(key, id.bytes().concat(change.value()).array());
            } else if (change.kind() == Change.Kind.DELETE) {
              commit.delete(key);
            }
          }
        });
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    locked(
        deadline,
        () -> {
          requireCurrent(latest, List.of(table));
          requireSpace(latest, table.table(), space);
          write(
              synced,
              load -> {
                for (Entry entry : entries) {
                  load.put(
                      key(table.table(), space, entry.key()),
                      entry.writeId().bytes().concat(entry.value()).array());
                }
              });
          return null;
        });
  }

  @Override
  public boolean flush(Deadline deadline) {
    return call(
        deadline,
        () -> {
          try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
            db.flush(waiting);
            return true;
          }
        });
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return atOneInstant(
        deadline,
        view -> {
          requireCurrent(view, List.of(table));
          return SpaceSize.of(
              scan(view, table.table(), space, new KeyRange.OfSpace(null, null), Long.MAX_VALUE));
        });
  }

  @Override
  public TableSnapshot openTableSnapshot(String account, String name, Deadline deadline) {
    return call(
        deadline,
        () -> {
          if (permits.getAndUpdate(free -> Math.max(0, free - 1)) == 0) {
            throw new LimitExceededException("all " + PERMITS + " snapshots are open");
          }
          ReadOptions view = new ReadOptions();
          Snapshot instant = db.getSnapshot();
          try {
            view.setSnapshot(instant);
            Optional<StoredTable> table = named(view, account, name);
            Reader reader =
                new Reader(
                    table.orElseThrow(() -> new TableNotFoundException("Table not found: " + name)),
                    view,
                    instant);
            readers.add(reader);
            return reader;
          } catch (RocksDBException | RuntimeException e) {
            release(view, instant);
            throw e;
          }
        });
  }

  private void release(ReadOptions view, Snapshot instant) {
    view.close();
    db.releaseSnapshot(instant);
    permits.incrementAndGet();
  }

  private final class Reader extends PagedSnapshot {
    private final ReadOptions view;
    private final Snapshot instant;
    private String endReason;

    Reader(StoredTable table, ReadOptions view, Snapshot instant) {
      super(table, true, new SnapshotMarker("sequence", "" + instant.getSequenceNumber()));
      this.view = view;
      this.instant = instant;
    }

    @Override
    protected PageReader openReader(int space, boolean anyOrder) {
      AtomicReference<EntryKey> from = new AtomicReference<>();
      return () -> fetch(space, from);
    }

    private synchronized PagedSnapshot.Page fetch(int space, AtomicReference<EntryKey> from) {
      if (endReason != null) {
        throw new SnapshotExpiredException(endReason);
      }
      try {
        List<Entry> page =
            scan(view, table().id(), space, new KeyRange.OfSpace(from.get(), null), 101);
        boolean last = page.size() <= 100;
        from.set(last ? null : page.remove(100).key());
        return new PagedSnapshot.Page(new ArrayDeque<>(page), last);
      } catch (RocksDBException e) {
        throw new InternalException("cannot read a page", e);
      }
    }

    @Override
    protected synchronized String endReason() {
      return endReason;
    }

    @Override
    protected synchronized void end(End how, String reason) {
      if (readers.remove(this)) {
        endReason = reason;
        release(view, instant);
      }
    }
  }

  @Override
  public Limits limits() {
    return new Limits(6000, 16 << 20, PERMITS, permits.get(), PERMITS, PERMITS);
  }

  @Override
  public void abort() {
    stopped = true;
    calls.close();
    readers.forEach(reader -> reader.end(PagedSnapshot.End.CLOSED, "the instance was stopped"));
  }

  @Override
  public StorageEngine storage() {
    return this;
  }

  @Override
  public SnapshotEngine snapshots() {
    return this;
  }

  @Override
  public void close() throws IOException {
    abort();
    assertTrue(Wait.until(Model.deadline(), Duration.ofMillis(1), () -> running.get() == 0));
    db.close();
    ownership.close();
  }
}
