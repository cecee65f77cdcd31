package io.stillpoint.tck.verdict;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.BackendUnderTest.Instance;
import io.stillpoint.tck.harness.Model;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.platform.commons.support.ReflectionSupport;

/** Plants a {@link QuietDefect} between the TCK and a correct backend. Not thread-safe. */
final class Defective {
  private final QuietDefect defect;
  private final Map<ReadKey, Entry> deleted = new HashMap<>();
  private StorageEngine storage;
  private int compactions;

  private interface Interceptor {
    Object call(String method, Object[] arguments, Callable<Object> original) throws Exception;
  }

  Defective(QuietDefect defect) {
    this.defect = defect;
  }

  BackendUnderTest wrap(BackendUnderTest backend) {
    return intercept(
        BackendUnderTest.class,
        backend,
        (method, arguments, original) ->
            switch (method) {
              case "open" -> wrap((Instance) original.call());
              case "compact" -> compact();
              default -> original.call();
            });
  }

  private Instance wrap(Instance instance) {
    storage = instance.storage();
    SnapshotEngine snapshots =
        (account, name, deadline) -> openSnapshot(instance.snapshots(), account, name);
    return intercept(
        Instance.class,
        instance,
        (method, arguments, original) ->
            switch (method) {
              case "storage" -> intercept(StorageEngine.class, storage, this::callStorage);
              case "snapshots" -> snapshots;
              default -> original.call();
            });
  }

  private Object callStorage(String method, Object[] arguments, Callable<Object> original)
      throws Exception {
    if (defect == QuietDefect.DELETE_REMOVES_NAMESAKES && method.equals("delete")) {
      TableId id = ((TableRevision) arguments[0]).table();
      String name = storage.describe(id, Model.deadline()).orElseThrow().name();
      find(table -> table.name().equals(name) && !table.id().equals(id))
          .ifPresent(namesake -> storage.delete(namesake.at(), Model.deadline()));
    }
    if (defect == QuietDefect.COMPACTION_REVIVES_DELETED_ITEMS && method.equals("commit")) {
      for (Change change : ((Batch) arguments[0]).changes()) {
        if (change.kind() == Change.Kind.DELETE && change.space() == Spaces.ITEMS) {
          ReadKey at = new ReadKey(change.table(), change.space(), change.key());
          live(at).ifPresent(entry -> deleted.put(at, entry));
        }
      }
    }
    return original.call();
  }

  private boolean compact() {
    compactions++;
    deleted.forEach((at, entry) -> {
      if (live(at).isEmpty()) {
        storage.load(revision(at.table()), at.space(), List.of(entry), Model.deadline());
      }
    });
    deleted.clear();
    return true;
  }

  private TableSnapshot openSnapshot(SnapshotEngine engine, String account, String name) {
    Predicate<StoredTable> inAccount = table -> table.account().equals(account);
    Predicate<StoredTable> named = table -> table.name().equals(name);
    String start = name.substring(0, Math.min(name.length(), 200));
    Optional<StoredTable> mistaken =
        switch (defect) {
          case SNAPSHOT_IGNORES_ACCOUNT -> find(named);
          case SNAPSHOT_FALLS_BACK_TO_OTHER_ACCOUNT ->
              find(inAccount.and(named)).or(() -> find(named));
          case SNAPSHOT_IGNORES_CASE ->
              find(inAccount.and(table -> table.name().equalsIgnoreCase(name)));
          case SNAPSHOT_SHORTENS_NAME ->
              find(inAccount.and(table -> !start.equals(name) && table.name().startsWith(start)));
          default -> Optional.empty();
        };
    TableSnapshot snapshot =
        engine.openTableSnapshot(
            mistaken.map(StoredTable::account).orElse(account),
            mistaken.map(StoredTable::name).orElse(name),
            Model.deadline());
    Deadline old = Deadline.after(Duration.ofSeconds(5));
    int compactionsBefore = compactions;
    BooleanSupplier isReleased =
        () ->
            switch (defect) {
              case SNAPSHOT_READS_LIVE_DATA_AFTER_FIVE_SECONDS -> old.hasPassed();
              case COMPACTION_RELEASES_SNAPSHOTS -> compactions > compactionsBefore;
              default -> false;
            };
    return intercept(
        TableSnapshot.class,
        snapshot,
        (method, arguments, original) -> {
          Object result = original.call();
          int space = method.equals("entries") ? (int) arguments[0] : Spaces.ITEMS;
          return result instanceof EntryCursor cursor
              ? new Cursor(cursor, snapshot.table().id(), space, isReleased)
              : result;
        });
  }

  private final class Cursor implements EntryCursor {
    private final EntryCursor cursor;
    private final TableId table;
    private final int space;
    private final BooleanSupplier isReleased;
    private Deadline idle = Model.deadline();
    private int count;

    Cursor(EntryCursor cursor, TableId table, int space, BooleanSupplier isReleased) {
      this.cursor = cursor;
      this.table = table;
      this.space = space;
      this.isReleased = isReleased;
    }

    @Override
    public Entry next() {
      if (defect == QuietDefect.IDLE_CURSOR_EXPIRES && idle.hasPassed()) {
        throw new SnapshotExpiredException("idle");
      }
      boolean ends =
          switch (defect) {
            case IDLE_CURSOR_ENDS -> idle.hasPassed();
            case SNAPSHOT_ENDS_AFTER_1000_ITEMS -> count++ >= 1000;
            case SNAPSHOT_OMITS_LATER_INDEXES -> space >= Spaces.FIRST_INDEX + 20;
            default -> false;
          };
      Entry entry = ends ? null : cursor.next();
      if (entry == null) {
        return null;
      }
      idle = Deadline.after(Duration.ofMillis(500));
      if (defect == QuietDefect.SNAPSHOT_DAMAGES_VALUE_WITH_LARGEST_CHECKSUM
          && entry.value().length() >= EntryHeader.LENGTH + (4 << 20) + 20) {
        byte[] damaged = entry.value().array().clone();
        damaged[4_000_000]++;
        return new Entry(entry.key(), entry.writeId(), Bytes.wrap(damaged));
      }
      return isReleased.getAsBoolean()
          ? live(new ReadKey(table, space, entry.key())).orElse(entry)
          : entry;
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

  private Optional<StoredTable> find(Predicate<StoredTable> condition) {
    return storage.tables(Model.deadline()).stream().filter(condition).findFirst();
  }

  private TableRevision revision(TableId table) {
    return storage.describe(table, Model.deadline()).orElseThrow().at();
  }

  private Optional<Entry> live(ReadKey at) {
    List<TableRevision> tables = List.of(revision(at.table()));
    return Optional.ofNullable(
        Stages.await(storage.read(tables, List.of(at), true, Model.deadline())).get(0));
  }

  private static <T> T intercept(Class<T> type, T target, Interceptor interceptor) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                interceptor.call(
                    method.getName(),
                    arguments,
                    () -> ReflectionSupport.invokeMethod(method, target, arguments))));
  }
}
