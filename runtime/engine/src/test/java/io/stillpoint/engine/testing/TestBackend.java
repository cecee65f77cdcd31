package io.stillpoint.engine.testing;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.OnlineCopy;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteInstance;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Runs a backend instance without OSGi. Tests can start and stop several engines on it. */
public final class TestBackend implements AutoCloseable {
  private static final Duration DELAY = Duration.ofMillis(20);

  private final StorageEngine storage;
  private final CoordinationStore coordination;
  private final SnapshotEngine snapshots;
  private final OnlineCopy copies;
  private final Runnable close;

  private TestBackend(Settings settings) {
    CompletableFuture<Void> serving = new CompletableFuture<>();
    SqliteInstance instance = SqliteInstance.start(settings, statusListener(serving)::accept);
    await(serving, "SQLite serves " + settings.location());
    storage = instance.storage();
    coordination = instance.coordination();
    snapshots = instance.snapshots();
    copies = instance.copies();
    close = instance::close;
  }

  private TestBackend(io.stillpoint.postgres.Settings settings) {
    CompletableFuture<Void> serving = new CompletableFuture<>();
    PostgresInstance instance = PostgresInstance.start(settings, statusListener(serving)::accept);
    await(serving, "PostgreSQL serves " + settings.location());
    storage = instance.storage();
    coordination = instance.coordination();
    snapshots = instance.snapshots();
    copies = null;
    close = instance::close;
  }

  private TestBackend(TestBackend other, StorageEngine storage, CoordinationStore coordination) {
    this.storage = storage;
    this.coordination = coordination;
    snapshots = other.snapshots;
    copies = other.copies;
    close = other.close;
  }

  private static BiConsumer<InstanceStatus, String> statusListener(
      CompletableFuture<Void> serving) {
    return (status, reason) -> {
      if (status == InstanceStatus.SERVING) {
        serving.complete(null);
      } else if (status == InstanceStatus.FAILED) {
        serving.completeExceptionally(new IllegalStateException(reason));
      }
    };
  }

  private static void await(CompletableFuture<Void> serving, String what) {
    try {
      serving.get(20, TimeUnit.SECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError("failed or timed out after 20 s waiting until " + what, e);
    }
  }

  /** Starts an empty in-memory SQLite instance. */
  public static TestBackend inMemory() {
    return new TestBackend(new Settings("local", null, DELAY, 8, 1, 1));
  }

  /** Starts a SQLite instance on a new or existing file. */
  public static TestBackend inFile(Path file) {
    return new TestBackend(new Settings("local", file, DELAY, 8, 2, 1));
  }

  /**
   * Starts a PostgreSQL instance.
   *
   * @param catalog a separate catalog database, or null to use the data database
   */
  public static TestBackend onPostgres(Address data, Address catalog) {
    io.stillpoint.postgres.Settings shared =
        io.stillpoint.postgres.Settings.of("postgres", data).withControlPlaneDelay(DELAY);
    return new TestBackend(catalog == null ? shared : shared.withCatalog(catalog));
  }

  /** Returns a view of this instance with decorated storage. */
  public TestBackend decorate(UnaryOperator<StorageEngine> decorator) {
    return new TestBackend(this, decorator.apply(storage), coordination);
  }

  /**
   * Returns a view of this instance that runs a hook before each call of a storage method.
   *
   * @param hook receives the call's deadline; may block or throw
   */
  public TestBackend before(String method, Consumer<Deadline> hook) {
    return around(
        method,
        (arguments, real) -> {
          hook.accept((Deadline) arguments[arguments.length - 1]);
          return real.get();
        });
  }

  /**
   * Returns a view of this instance in which a function, given the arguments and the real call,
   * replaces a storage method.
   */
  public TestBackend around(String method, BiFunction<Object[], Supplier<Object>, Object> advice) {
    return decorate(real ->
        proxy(
            StorageEngine.class,
            (self, called, arguments) -> {
              if (called.getName().equals(method)) {
                return advice.apply(arguments, () -> invoke(real, called, arguments));
              }
              // The variants of read and load must also reach an advice on the basic method.
              return Set.of("readEach", "loadItems").contains(called.getName())
                  ? InvocationHandler.invokeDefault(self, called, arguments)
                  : invoke(real, called, arguments);
            }));
  }

  /** Returns a view whose storage and coordination calls go to whichever instance is current. */
  public static TestBackend forwardingTo(Supplier<TestBackend> current) {
    return new TestBackend(
        current.get(),
        proxy(
            StorageEngine.class,
            (self, called, arguments) -> invoke(current.get().storage, called, arguments)),
        proxy(
            CoordinationStore.class,
            (self, called, arguments) -> invoke(current.get().coordination, called, arguments)));
  }

  private static <S> S proxy(Class<S> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object invoke(Object target, Method method, Object[] arguments) {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw Commits.failure(e.getCause());
    } catch (IllegalAccessException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  public StorageEngine storage() {
    return storage;
  }

  /** Lists the instance's tables, without the one that every instance has for its stamps. */
  public List<StoredTable> tables() {
    return storage.tables(Deadline.after(Duration.ofSeconds(30))).stream()
        .filter(table -> !table.id().equals(SystemTables.STAMPS.id()))
        .toList();
  }

  public CoordinationStore coordination() {
    return coordination;
  }

  public SnapshotEngine snapshots() {
    return snapshots;
  }

  /** Returns the online copy service, or null on PostgreSQL, which does not provide one. */
  public OnlineCopy copies() {
    return copies;
  }

  @Override
  public void close() {
    close.run();
  }
}
