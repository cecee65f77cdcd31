package io.stillpoint.system.unruly;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;

/** Passes calls on, unless it was ordered otherwise. */
final class Faults {
  private volatile String order = "";
  private volatile CountDownLatch released = new CountDownLatch(1);

  /** From now on; every call that hangs goes on. */
  void order(String next) {
    order = next;
    released.countDown();
    released = new CountDownLatch(1);
  }

  <T> T around(Class<T> type, T target) {
    return type.cast(
        Proxy.newProxyInstance(
            Faults.class.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> call(target, method, arguments)));
  }

  private Object call(Object target, Method method, Object[] arguments) throws Throwable {
    switch (order + ": " + method.getName()) {
      case "hang: read", "hang: commit" -> released.await();
      case "throw an Error: read" -> throw new StackOverflowError("unruly by order");
      // One more, that nobody will close.
      case "leak snapshots: openTableSnapshot" -> method.invoke(target, arguments);
      case "throw in next: next" -> throw new IndexOutOfBoundsException("unruly by order");
      default -> {}
    }
    Object answer;
    try {
      answer = method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
    return switch (order + ": " + method.getName()) {
      case "answer another key: read" -> List.of(another(((List<?>) answer).get(0)));
      case "send out of order: next" -> answer == null ? null : another(answer);
      default ->
          answer instanceof TableSnapshot snapshot
              ? around(TableSnapshot.class, snapshot)
              : answer instanceof EntryCursor cursor ? around(EntryCursor.class, cursor) : answer;
    };
  }

  /** The same value under a key that is before every other. */
  private static Entry another(Object of) {
    Entry entry = (Entry) Objects.requireNonNull(of, "the table has such an item");
    return new Entry(new EntryKey(Bytes.EMPTY, Bytes.EMPTY), entry.writeId(), entry.value());
  }
}
