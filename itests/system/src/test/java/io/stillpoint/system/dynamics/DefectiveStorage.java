package io.stillpoint.system.dynamics;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Plants those defects of {@link DefectiveComponent} that concern reads and commits. */
final class DefectiveStorage implements InvocationHandler {
  private final String defect;
  private final StorageEngine real;
  private final Map<TableId, Boolean> belongsToUser = new ConcurrentHashMap<>();
  private final AtomicLong userCalls = new AtomicLong();
  private final Deadline overloaded = Deadline.after(Duration.ofSeconds(21));

  DefectiveStorage(String defect, StorageEngine real) {
    this.defect = defect;
    this.real = real;
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (defect.equals(DefectiveComponent.JOINS_LATE) && method.getName().equals("describe")) {
      TimeUnit.NANOSECONDS.sleep(overloaded.remainingNanos());
    }
    if (method.getReturnType() == CompletionStage.class) {
      Deadline deadline = (Deadline) arguments[arguments.length - 1];
      if (defect.equals(DefectiveComponent.FAILS_SOME_USER_CALLS)
          && isThirdUserCall(arguments[0], deadline)) {
        return failure();
      } else if (defect.equals(DefectiveComponent.FEIGNS_OUTAGES)
          && isThirdUserCall(arguments[0], deadline)) {
        return CompletableFuture.failedStage(new TransientException("planted defect"));
      } else if (defect.equals(DefectiveComponent.SLOW)
          && belongsToUser(tableOf(arguments[0]), deadline)) {
        return ((CompletionStage<?>) DefectiveComponent.forward(real, method, arguments))
            .thenApplyAsync(
                result -> result, CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS));
      } else if (arguments[0] instanceof RangeRequest request) {
        return range(request, deadline);
      } else if (arguments[0] instanceof Batch batch) {
        return commit(batch, deadline);
      }
    }
    return DefectiveComponent.forward(real, method, arguments);
  }

  private boolean isThirdUserCall(Object firstArgument, Deadline deadline) {
    return belongsToUser(tableOf(firstArgument), deadline) && userCalls.incrementAndGet() % 3 == 0;
  }

  private static TableRevision tableOf(Object firstArgument) {
    if (firstArgument instanceof RangeRequest request) {
      return request.table();
    }
    List<?> tables =
        firstArgument instanceof Batch batch ? batch.tables() : (List<?>) firstArgument;
    return (TableRevision) tables.get(0);
  }

  private boolean belongsToUser(TableRevision table, Deadline deadline) {
    return belongsToUser.computeIfAbsent(
        table.table(),
        id ->
            real.describe(id, deadline)
                .filter(found -> found.account().matches("[0-9]+"))
                .isPresent());
  }

  private static <T> CompletionStage<T> failure() {
    return CompletableFuture.failedStage(new InternalException("planted defect"));
  }

  private CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    if (defect.equals(DefectiveComponent.FAILS_USER_SCANS)
        && belongsToUser(request.table(), deadline)) {
      throw new IllegalStateException("planted defect");
    }
    return switch (defect) {
      case DefectiveComponent.FAILS_RANGES -> failure();
      case DefectiveComponent.WRONG_BOUNDS ->
          real.range(withRange(request, includingEnd(request.range())), deadline);
      case DefectiveComponent.WRONG_ORDER ->
          real.range(request, deadline).thenApply(page -> inSignedOrder(page, request.range()));
      default -> real.range(request, deadline);
    };
  }

  private static RangeRequest withRange(RangeRequest request, KeyRange range) {
    return new RangeRequest(
        request.table(),
        request.space(),
        range,
        request.maxEntries(),
        request.maxBytes(),
        request.fetch(),
        request.consistent());
  }

  private static KeyRange includingEnd(KeyRange range) {
    if (range instanceof KeyRange.OfPartition query && query.sorts().to() != null) {
      SortRange sorts = new SortRange(query.sorts().from(), query.sorts().to().next());
      return new KeyRange.OfPartition(query.partition(), sorts, query.backwards());
    }
    return range;
  }

  private static Page inSignedOrder(Page page, KeyRange range) {
    if (range instanceof KeyRange.OfSpace) {
      return page;
    }
    Comparator<Entry> signed =
        (a, b) -> Arrays.compare(a.key().sort().array(), b.key().sort().array());
    return new Page(
        page.entries().stream().sorted(range.backwards() ? signed.reversed() : signed).toList(),
        page.more());
  }

  private CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    CompletionStage<CommitOutcome> outcome =
        commit(batch, batch.changes().stream().map(this::distort).toList(), deadline);
    return defect.equals(DefectiveComponent.NOT_ATOMIC)
        ? outcome.thenCompose(result -> applyUntilMismatch(batch, result, deadline))
        : outcome;
  }

  private CompletionStage<CommitOutcome> commit(
      Batch batch, List<Change> changes, Deadline deadline) {
    return real.commit(new Batch(batch.writeId(), batch.tables(), changes), deadline);
  }

  private CompletionStage<CommitOutcome> applyUntilMismatch(
      Batch batch, CommitOutcome outcome, Deadline deadline) {
    int applied =
        outcome instanceof CommitOutcome.Mismatch mismatch
            ? Collections.min(mismatch.failed().keySet())
            : 0;
    return applied == 0
        ? CompletableFuture.completedStage(outcome)
        : commit(batch, batch.changes().subList(0, applied), deadline)
            .thenApply(ignored -> outcome);
  }

  private Change distort(Change change) {
    if (defect.equals(DefectiveComponent.DAMAGES_LARGE_VALUES) && change.bytes() > 100_000) {
      byte[] value = change.value().array().clone();
      value[value.length / 2] ^= 1;
      return new Change(
          change.table(),
          change.space(),
          change.key(),
          change.expectation(),
          change.kind(),
          Bytes.wrap(value),
          change.wantOld(),
          change.owner());
    }
    boolean dropsCondition =
        defect.equals(DefectiveComponent.IGNORES_CONDITIONS)
            && change.expectation() instanceof Expectation.WrittenBy;
    boolean dropsDeletion =
        defect.equals(DefectiveComponent.IGNORES_DELETES) && change.kind() == Change.Kind.DELETE;
    return new Change(
        change.table(),
        change.space(),
        change.key(),
        dropsCondition ? Expectation.any() : change.expectation(),
        dropsDeletion ? Change.Kind.CHECK : change.kind(),
        change.value(),
        change.wantOld(),
        change.owner());
  }
}
