package io.stillpoint.support.concurrent;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.TransientException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides the control flow that {@link CompletionStage} lacks. An exception from a function passed
 * to these methods fails the returned stage. Only {@link #await} blocks.
 */
public final class Stages {
  private Stages() {}

  /** Returns a stage that has completed with a value, which may be null. */
  public static <T extends @Nullable Object> CompletionStage<T> completed(T value) {
    return CompletableFuture.completedFuture(value);
  }

  /** Computes a value on the calling thread, and returns it or the failure as a stage. */
  public static <T extends @Nullable Object> CompletionStage<T> supply(Supplier<T> task) {
    return call(() -> completed(task.get()));
  }

  /** Starts an asynchronous task, and returns a failed stage if starting it throws. */
  public static <T extends @Nullable Object> CompletionStage<T> call(
      Supplier<? extends CompletionStage<T>> task) {
    try {
      return task.get();
    } catch (RuntimeException | Error e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Runs a task on an executor. A rejection by the executor fails the stage. */
  public static <T extends @Nullable Object> CompletionStage<T> offload(
      Executor executor, Supplier<T> task) {
    return call(() -> CompletableFuture.supplyAsync(task, executor));
  }

  /**
   * Continues with a handler if a stage fails, like a catch clause.
   *
   * @param handler receives the unwrapped exception, never an {@link Error}, and may rethrow it
   */
  public static <T extends @Nullable Object> CompletionStage<T> recover(
      CompletionStage<T> stage, Function<RuntimeException, CompletionStage<T>> handler) {
    return stage.exceptionallyCompose(failure -> handler.apply(unchecked(failure)));
  }

  /**
   * Repeats a step until it yields false or fails. The stack does not grow with the number of
   * steps.
   */
  public static CompletionStage<Void> loop(Supplier<CompletionStage<Boolean>> step) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    continueLoop(step, done);
    return done;
  }

  private static void continueLoop(
      Supplier<CompletionStage<Boolean>> step, CompletableFuture<Void> done) {
    CompletableFuture<Boolean> current;
    do {
      current = call(step).toCompletableFuture();
    } while (current.isDone() && !current.isCompletedExceptionally() && current.join());
    var _ =
        current.whenComplete((again, failure) -> {
          if (failure != null) {
            done.completeExceptionally(failure);
          } else if (again) {
            continueLoop(step, done);
          } else {
            done.complete(null);
          }
        });
  }

  /**
   * Applies a task to one element after another, and collects the results. Stops at the first
   * failure.
   */
  public static <T, R extends @Nullable Object> CompletionStage<List<R>> inOrder(
      Iterable<T> elements, Function<T, CompletionStage<R>> task) {
    Iterator<T> remaining = elements.iterator();
    List<R> results = new ArrayList<>();
    return loop(() ->
            remaining.hasNext()
                ? task.apply(remaining.next()).thenApply(results::add)
                : completed(false))
        .thenApply(done -> results);
  }

  /**
   * Waits for a stage that enforces its own deadline, and returns its value or throws its failure.
   * Must not be called from a dependent action or a network thread.
   *
   * @throws TransientException if the thread is interrupted. The task continues, so a caller that
   *     waits for a write must not take this to mean "not applied"
   */
  public static <T extends @Nullable Object> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("Interrupted while waiting for the backend.", e);
    } catch (ExecutionException e) {
      throw unchecked(e.getCause());
    }
  }

  /** Removes the {@link CompletionException} that a dependent stage adds. Returns null for null. */
  public static @Nullable Throwable unwrap(@Nullable Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  /** Unwraps the failure of a stage as an unchecked exception. Rethrows an {@link Error}. */
  public static RuntimeException unchecked(@Nullable Throwable failure) {
    Throwable cause = unwrap(failure);
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof RuntimeException unchecked
        ? unchecked
        : new InternalException("An asynchronous call failed: " + cause, cause);
  }
}
