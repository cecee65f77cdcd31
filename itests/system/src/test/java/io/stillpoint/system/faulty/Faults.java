package io.stillpoint.system.faulty;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.NewTable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;

/** Wraps backend services in proxies that inject the currently selected fault. */
final class Faults {
  private volatile String fault = "";
  private volatile CountDownLatch released = new CountDownLatch(1);

  /** The entry that a disordered snapshot keeps sending. Another key would fail its checksum. */
  private final AtomicReference<Object> repeated = new AtomicReference<>();

  /** Selects the fault for subsequent calls and releases any hanging calls. */
  void inject(String next) {
    fault = next;
    repeated.set(null);
    if (next.equals("hang no further calls")) {
      return;
    }
    released.countDown();
    released = new CountDownLatch(1);
  }

  <T> T wrap(Class<T> type, T target) {
    return type.cast(
        Proxy.newProxyInstance(
            Faults.class.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> call(target, method, arguments)));
  }

  private Object call(Object target, Method method, Object[] arguments) throws Throwable {
    if (arguments != null
        && arguments[0] instanceof NewTable table
        && table.name().startsWith("probe-")) {
      // The next version would be rejected for having lost the probe table.
      throw new TransientException("This backend only claims to be durable.");
    }
    String operation = method.getName().replace("readEach", "read");
    switch (fault + ": " + operation) {
      case "hang: read", "hang: commit" -> released.await();
      case "throw an Error: read" -> throw new StackOverflowError("injected fault");
      // Open an extra snapshot that is never closed.
      case "leak snapshots: openTableSnapshot" -> method.invoke(target, arguments);
      case "throw in next: next" -> throw new IndexOutOfBoundsException("injected fault");
      case "reject writes: commit" -> {
        return CompletableFuture.completedStage(
            new CommitOutcome.Transient("db7.internal:5432 is read-only"));
      }
      default -> {}
    }
    Object result;
    try {
      result = method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
    return switch (fault + ": " + operation) {
      case "return wrong key: read" ->
          ((CompletionStage<?>) result)
              .thenApply(entries -> List.of(withWrongKey(((List<?>) entries).get(0))));
      case "send out of order: next" ->
          result == null ? null : repeated.updateAndGet(first -> first == null ? result : first);
      default ->
          result instanceof TableSnapshot snapshot
              ? wrap(TableSnapshot.class, snapshot)
              : result instanceof EntryCursor cursor ? wrap(EntryCursor.class, cursor) : result;
    };
  }

  /** Returns the entry under a key that sorts before all others. */
  private static Entry withWrongKey(Object original) {
    Entry entry = (Entry) Objects.requireNonNull(original, "the item must exist");
    return new Entry(new EntryKey(Bytes.EMPTY, Bytes.EMPTY), entry.writeId(), entry.value());
  }
}
