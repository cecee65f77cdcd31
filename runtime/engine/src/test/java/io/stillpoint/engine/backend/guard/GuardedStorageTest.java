package io.stillpoint.engine.backend.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a backend does against the contract ends in one call, and is told. */
@Tag("RT-6")
class GuardedStorageTest {
  private static final TableId TABLE = new TableId(new UUID(0, 1));
  private static final TableRevision REVISION = new TableRevision(TABLE, 1);
  private static final Duration NO_GRACE = Duration.ZERO;

  private final List<String> told = new ArrayList<>();
  private final BackendMonitor conduct =
      new BackendMonitor("theirs", misconduct -> told.add(misconduct.description()));

  /** A backend whose every method does the same. */
  @FunctionalInterface
  private interface Behaviour {
    Object call() throws Exception;
  }

  /** What each method does, by its name. */
  @FunctionalInterface
  private interface Methods {
    Object call(String method) throws Exception;
  }

  private static <T> T proxy(Class<T> type, Methods methods) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> methods.call(method.getName())));
  }

  private StorageEngine guarded(ScanOrder order, Behaviour behaviour) {
    StorageEngine storage =
        proxy(
            StorageEngine.class,
            method -> method.equals("commitMayBlock") ? false : behaviour.call());
    return new GuardedStorage(storage, order, conduct);
  }

  private StorageEngine guarded(Behaviour behaviour) {
    return guarded(ScanOrder.KEY, behaviour);
  }

  private static Entry entry(int key) {
    return new Entry(key(key), WriteId.fresh(), Bytes.EMPTY);
  }

  private static EntryKey key(int key) {
    return new EntryKey(Bytes.utf8("p" + key), Bytes.EMPTY);
  }

  private static Deadline soon() {
    return Deadline.after(Duration.ofSeconds(30));
  }

  private static List<Entry> read(StorageEngine storage, int key) {
    return storage.read(List.of(REVISION), List.of(new ReadKey(TABLE, 0, key(key))), true, soon());
  }

  private static Page scan(StorageEngine storage, int most) {
    return storage.range(
        new RangeRequest(
            REVISION, 0, new KeyRange.OfSpace(null, null), most, 1000, Fetch.VALUES, true),
        soon());
  }

  /** A method that is added to the contract must not fall back to its default here. */
  @Test
  void everyMethodReachesTheBackend() {
    List<String> missing =
        Arrays.stream(StorageEngine.class.getMethods())
            .filter(
                method ->
                    Arrays.stream(GuardedStorage.class.getDeclaredMethods())
                        .noneMatch(one -> isSame(method, one)))
            .map(Method::getName)
            .toList();
    assertEquals(List.of(), missing);
  }

  private static boolean isSame(Method one, Method other) {
    return one.getName().equals(other.getName())
        && Arrays.equals(one.getParameterTypes(), other.getParameterTypes());
  }

  @Test
  void errorsOfTheContractPass() {
    StorageEngine storage =
        guarded(
            () -> {
              throw new TransientException("away");
            });
    assertThrows(TransientException.class, () -> read(storage, 1));
    assertEquals(List.of(), told);
  }

  @Test
  void othersBecomeOneOfThem() {
    StorageEngine storage =
        guarded(
            () -> {
              throw new NoClassDefFoundError("com/example/Missing");
            });
    assertThrows(InternalException.class, () -> read(storage, 1));
    assertThrows(OutcomeUnknownException.class, () -> storage.delete(TABLE, soon()));
    CompletionException failed =
        assertThrows(
            CompletionException.class,
            () -> storage.commit(null, soon()).toCompletableFuture().join());
    assertTrue(failed.getCause() instanceof OutcomeUnknownException, failed::toString);
    assertEquals("threw java.lang.NoClassDefFoundError: com/example/Missing in read", told.get(0));
    assertEquals(3, told.size());
  }

  /** Others would wait for them until the deadline. */
  @Test
  void keysWhoseEntriesCannotBeHadAreLetGo() {
    for (Behaviour answer : List.<Behaviour>of(() -> List.of().get(0), () -> List.of(entry(2)))) {
      AtomicBoolean closed = new AtomicBoolean();
      KeyLock held =
          proxy(
              KeyLock.class,
              method -> {
                closed.compareAndSet(false, method.equals("close"));
                return method.equals("entries") ? answer.call() : null;
              });
      StorageEngine storage = guarded(() -> Optional.of(held));
      assertThrows(
          InternalException.class,
          () -> storage.lock(List.of(REVISION), List.of(new ReadKey(TABLE, 0, key(1))), soon()));
      assertTrue(closed.get());
    }
  }

  @Test
  void anotherKeyIsNoAnswer() {
    assertEquals(1, read(guarded(() -> List.of(entry(1))), 1).size());
    assertThrows(InternalException.class, () -> read(guarded(() -> List.of(entry(2))), 1));
    assertThrows(InternalException.class, () -> read(guarded(List::of), 1));
    assertEquals(
        List.of(
            "answered another key than it was asked for", "answered 0 entries to a read of 1 keys"),
        told);
  }

  @Test
  void aReadThatAnswersLaterIsHeldToTheSame() {
    CompletableFuture<List<Entry>> never = new CompletableFuture<>();
    requireInternal(CompletableFuture.completedStage(List.of(entry(2))));
    requireInternal(CompletableFuture.completedStage(null));
    requireInternal(CompletableFuture.failedStage(new IllegalStateException("broken")));
    requireInternal(never);
    assertEquals(
        List.of(
            "answered another key than it was asked for",
            "ended a read with null",
            "ended a read with java.lang.IllegalStateException: broken",
            "had not returned from read 0 s after its time"),
        told);
  }

  private void requireInternal(CompletionStage<List<Entry>> answer) {
    CompletableFuture<List<Entry>> read =
        guarded(() -> Optional.of(answer))
            .beginRead(
                List.of(REVISION),
                List.of(new ReadKey(TABLE, 0, key(1))),
                true,
                Deadline.after(NO_GRACE))
            .orElseThrow()
            .toCompletableFuture();
    conduct.cancelOverdueCalls(NO_GRACE);
    CompletionException failed = assertThrows(CompletionException.class, read::join);
    assertTrue(failed.getCause() instanceof InternalException, failed::toString);
  }

  @Test
  void pagesAreInOrderAndHaveWhatTheyPromise() {
    Page unordered = new Page(List.of(entry(2), entry(1)), false);
    assertThrows(InternalException.class, () -> scan(guarded(() -> unordered), 5));
    assertEquals(2, scan(guarded(ScanOrder.TOKEN, () -> unordered), 5).entries().size());
    Page long2 = new Page(List.of(entry(1), entry(2)), false);
    assertThrows(InternalException.class, () -> scan(guarded(() -> long2), 1));
    assertThrows(InternalException.class, () -> scan(guarded(() -> new Page(List.of(), true)), 5));
    assertEquals(
        List.of(
            "answered a range out of order",
            "answered 2 entries where 1 were asked",
            "ended a page before its first entry"),
        told);
  }

  @Test
  void aCallThatDoesNotComeBackIsInterrupted() throws Exception {
    CountDownLatch inside = new CountDownLatch(1);
    StorageEngine storage =
        guarded(
            () -> {
              inside.countDown();
              new CountDownLatch(1).await();
              return null;
            });
    FutureTask<Boolean> call =
        new FutureTask<>(
            () -> {
              assertThrows(InternalException.class, () -> storage.tables(Deadline.after(NO_GRACE)));
              return Thread.currentThread().isInterrupted();
            });
    Thread thread = new Thread(call, "caller");
    thread.start();
    assertTrue(inside.await(20, TimeUnit.SECONDS));
    conduct.cancelOverdueCalls(NO_GRACE);
    assertFalse(call.get(20, TimeUnit.SECONDS), "the thread's next work is not interrupted");
    assertEquals(List.of("had not returned from tables 0 s after its time"), told);
  }

  @Test
  void aCommitThatIsNeverAnsweredIsUnknown() {
    CompletableFuture<CommitOutcome> never = new CompletableFuture<>();
    CompletableFuture<CommitOutcome> answer =
        guarded(() -> never).commit(null, Deadline.after(NO_GRACE)).toCompletableFuture();
    conduct.cancelOverdueCalls(NO_GRACE);
    CompletionException failed = assertThrows(CompletionException.class, answer::join);
    assertTrue(failed.getCause() instanceof OutcomeUnknownException, failed::toString);
    conduct.cancelOverdueCalls(NO_GRACE);
    assertEquals(1, told.size(), "it is told once");
  }
}
