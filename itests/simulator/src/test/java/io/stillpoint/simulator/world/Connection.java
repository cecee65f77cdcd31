package io.stillpoint.simulator.world;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.simulator.kernel.Kernel;
import io.stillpoint.simulator.world.Network.Access;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.snapshot.PagedSnapshot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** One server's backend instance: the storage contract on a {@link Database}, over the network. */
final class Connection implements StorageEngine, SnapshotEngine {
  private static final int PERMITS = 4;

  private final Server server;
  private final Database database;
  private final Network network;
  private int openSnapshots;
  private boolean aborted;

  Connection(Server server, Database database, Network network) {
    this.server = server;
    this.database = database;
    this.network = network;
  }

  boolean hasSnapshots() {
    return !database.instance().isLikeCassandra();
  }

  /** Returns the service properties, which show whether the database is reachable now. */
  Map<String, Object> properties() {
    boolean likeCassandra = database.instance().isLikeCassandra();
    boolean unreachable = network.has(Network.Failure.UNREACHABLE, server, database);
    Map<String, Object> properties = new HashMap<>();
    properties.put(BackendProperties.INSTANCE, database.instance());
    properties.put(BackendProperties.BACKEND, "simulated");
    properties.put(BackendProperties.CONTRACT, BackendProperties.CONTRACT_VERSION);
    properties.put(
        BackendProperties.STATUS, unreachable ? InstanceStatus.CONNECTING : InstanceStatus.SERVING);
    properties.put(BackendProperties.DURABLE, true);
    properties.put(BackendProperties.NON_BLOCKING, true);
    properties.put(BackendProperties.UPDATE_MODE, UpdateMode.OVERLAPPING);
    properties.put(BackendProperties.PAUSE_BUDGET, 2_000);
    properties.put(BackendProperties.PERMITS, hasSnapshots() ? PERMITS : 0);
    properties.put(BackendProperties.SCAN_ORDER, likeCassandra ? ScanOrder.TOKEN : ScanOrder.KEY);
    properties.put(BackendProperties.PURGES_DELETED_ENTRIES, !likeCassandra);
    properties.put(BackendProperties.LOCATION, database.address());
    return properties;
  }

  private <T> T call(Access access, Deadline deadline, Supplier<T> effect) {
    return call(access, deadline, network.nextIsDelayed(), effect);
  }

  private <T> T call(Access access, Deadline deadline, boolean delayed, Supplier<T> effect) {
    if (aborted || deadline.hasPassed()) {
      throw new TransientException(aborted ? "The instance was stopped." : "The deadline passed.");
    }
    // A server that pauses from here on still sends its request, however late.
    return network.call(server, database, access, delayed, effect);
  }

  private <T> CompletionStage<T> callAsync(Access access, Deadline deadline, Supplier<T> effect) {
    if (!network.nextIsDelayed()) {
      return Stages.supply(() -> call(access, deadline, false, effect));
    }
    Kernel kernel = Kernel.current();
    return Stages.offload(
        task -> kernel.start(kernel.process(), Duration.ZERO, task),
        () -> call(access, deadline, true, effect));
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    return call(Access.READ, deadline, () -> database.join(deployment));
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return call(Access.WRITE, deadline, () -> database.create(table));
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return call(Access.READ, deadline, () -> database.describe(table));
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return call(Access.READ, deadline, database::tables);
  }

  @Override
  public StoredTable alter(
      TableId table, long revision, Bytes document, Set<Integer> spaces, Deadline deadline) {
    return call(Access.WRITE, deadline, () -> database.alter(table, revision, document, spaces));
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    return call(Access.WRITE, deadline, () -> database.delete(table));
  }

  @Override
  public CompletionStage<List<Entry>> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return callAsync(Access.READ, deadline, () -> database.read(tables, keys));
  }

  @Override
  public CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    return callAsync(Access.READ, deadline, () -> shorten(database.range(request)));
  }

  /** The contract lets a page end early. */
  private Page shorten(Page page) {
    int limit = network.pageEntries();
    return page.entries().size() <= limit ? page : new Page(page.entries().subList(0, limit), true);
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    return Stages.recover(
        callAsync(Access.WRITE, deadline, () -> database.commit(batch)),
        failure ->
            CommitOutcome.of(() -> {
              throw failure;
            }));
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    call(
        Access.WRITE,
        deadline,
        () -> {
          Map<EntryKey, Entry> target = database.space(table, space);
          entries.forEach(entry -> target.put(entry.key(), entry));
          return null;
        });
  }

  @Override
  public boolean flush(Deadline deadline) {
    return call(Access.READ, deadline, () -> true);
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return call(Access.READ, deadline, () -> SpaceSize.of(database.space(table, space).values()));
  }

  @Override
  public Limits limits() {
    int permits = hasSnapshots() ? PERMITS : 0;
    return new Limits(
        Database.MAX_BATCH_ENTRIES,
        Database.MAX_BATCH_BYTES,
        permits,
        permits - openSnapshots,
        PERMITS,
        PERMITS);
  }

  @Override
  public void abort() {
    aborted = true;
  }

  @Override
  public TableSnapshot openTableSnapshot(String account, String name, Deadline deadline) {
    Database.Table copy =
        call(Access.READ, deadline, () -> database.find(account, name).map(Database.Table::copy))
            .orElseThrow(() -> new TableNotFoundException("Table not found: " + name));
    if (openSnapshots == PERMITS) {
      throw new LimitExceededException("All snapshots are open.");
    }
    openSnapshots++;
    return new Snapshot(copy);
  }

  private final class Snapshot extends PagedSnapshot {
    private final Database.Table table;
    private String endReason;

    Snapshot(Database.Table table) {
      super(table.stored(), true, new SnapshotMarker("simulated", UUID.randomUUID().toString()));
      this.table = table;
    }

    @Override
    protected PagedSnapshot.PageReader openReader(int space, boolean anyOrder) {
      Iterator<Entry> entries = table.spaces().get(space).values().iterator();
      return () -> call(Access.READ, Deadline.after(Kernel.FOREVER), () -> nextPage(entries));
    }

    private PagedSnapshot.Page nextPage(Iterator<Entry> entries) {
      Queue<Entry> page = new ArrayDeque<>();
      while (page.size() < network.pageEntries() && entries.hasNext()) {
        page.add(entries.next());
      }
      return new PagedSnapshot.Page(page, !entries.hasNext());
    }

    @Override
    protected String endReason() {
      return endReason;
    }

    @Override
    protected void end(PagedSnapshot.End how, String reason) {
      if (endReason == null) {
        endReason = reason;
        openSnapshots--;
      }
    }
  }
}
