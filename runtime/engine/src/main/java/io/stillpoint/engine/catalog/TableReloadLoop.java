package io.stillpoint.engine.catalog;

import static java.util.Objects.requireNonNull;

import io.stillpoint.engine.time.RequestTimer;
import io.stillpoint.engine.time.RequestTimer.Phase;
import io.stillpoint.engine.time.RequestTimer.Span;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.Stages;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats an asynchronous attempt until it no longer fails because of outdated table handles.
 * Single-use.
 *
 * @param <H> one handle or several
 * @param <T> the result type
 */
final class TableReloadLoop<H, T> {
  private final Executor workers;
  private final RequestTimer timer;
  private final Function<H, CompletionStage<T>> attempt;
  private final Predicate<RuntimeException> needsReload;
  private final BiFunction<H, RuntimeException, H> reload;

  /** Loads the handles for the next attempt. Blocks. */
  private @Nullable Supplier<H> loader;

  private @Nullable T result;
  private Span span = Span.NONE;

  /**
   * Creates a loop.
   *
   * @param reload runs on a worker after a failure; returns new handles, or throws to end the loop
   */
  TableReloadLoop(
      Executor workers,
      RequestTimer timer,
      Function<H, CompletionStage<T>> attempt,
      Predicate<RuntimeException> needsReload,
      BiFunction<H, RuntimeException, H> reload) {
    this.workers = workers;
    this.timer = timer;
    this.attempt = attempt;
    this.needsReload = needsReload;
    this.reload = reload;
  }

  /**
   * Starts on the calling thread with the cached handles or, if they are null, runs {@code open} on
   * a worker first.
   */
  CompletionStage<T> run(@Nullable H cached, Supplier<H> open) {
    loader = cached == null ? open : null;
    span = timer.begin(Phase.DATABASE);
    return Stages.loop(() ->
            loader == null
                ? attempt(requireNonNull(cached))
                : Stages.offload(workers, loader).thenCompose(this::attempt))
        .whenComplete((done, failure) -> span.end())
        .thenApply(done -> result);
  }

  /** Makes one attempt and yields whether another is needed. */
  private CompletionStage<Boolean> attempt(H handles) {
    return Stages.call(() -> attempt.apply(handles))
        .handle((value, thrown) -> {
          if (thrown == null) {
            result = value;
            return false;
          }
          RuntimeException failure = Stages.unchecked(thrown);
          if (!needsReload.test(failure)) {
            throw failure;
          }
          // A validation error is only checked against the latest definition.
          if (!(failure instanceof ServiceException)) {
            span.end();
            span = timer.begin(Phase.RETRY);
          }
          loader = () -> reload.apply(handles, failure);
          return true;
        });
  }
}
