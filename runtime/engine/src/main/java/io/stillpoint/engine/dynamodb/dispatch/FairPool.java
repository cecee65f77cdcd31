package io.stillpoint.engine.dynamodb.dispatch;

import static java.util.Objects.requireNonNull;

import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Shares threads among accounts. An account gets at most half of the threads, and accounts take
 * turns, so that one account's backlog delays only itself. Thread-safe.
 */
public final class FairPool implements AutoCloseable {
  /** Well below the transport's limit on requests, which all accounts share. */
  private static final int MAX_WAITING = 1024;

  private final WorkerPool threads;
  private final int threadsPerAccount;

  /** The accounts that have a task. Guarded by this. */
  private final Map<String, Tasks> accounts = new HashMap<>();

  private static final class Tasks {
    final Queue<Runnable> waiting = new ArrayDeque<>();

    /** The tasks that were passed to the threads and have not ended. */
    int submitted;
  }

  public FairPool(String name, int threadsPerAccount) {
    threads = WorkerPool.withQueue(name, 2 * threadsPerAccount);
    this.threadsPerAccount = threadsPerAccount;
  }

  /**
   * Returns the executor for an account's tasks. It throws SERVICE_UNAVAILABLE if the account's
   * queue is full or the pool is closed.
   */
  public Executor forAccount(String account) {
    return task -> execute(account, task);
  }

  private synchronized void execute(String account, Runnable task) {
    Tasks tasks = accounts.computeIfAbsent(account, absent -> new Tasks());
    if (tasks.submitted < threadsPerAccount) {
      submit(account, task);
      tasks.submitted++;
    } else if (tasks.waiting.size() < MAX_WAITING) {
      tasks.waiting.add(task);
    } else {
      throw backlogError();
    }
  }

  private void submit(String account, Runnable task) {
    threads.execute(() -> {
      try {
        task.run();
      } finally {
        submitNext(account);
      }
    });
  }

  /** Queues the account's next task behind those of the other accounts. */
  private void submitNext(String account) {
    for (Runnable next = takeNext(account); next != null; next = takeNext(account)) {
      try {
        submit(account, next);
        return;
      } catch (ServiceException closed) {
        next.run();
      }
    }
  }

  /** Returns the task that takes the place of one that has ended, or null if none is waiting. */
  private synchronized @Nullable Runnable takeNext(String account) {
    Tasks tasks = requireNonNull(accounts.get(account));
    Runnable next = tasks.waiting.poll();
    if (next == null && --tasks.submitted == 0) {
      accounts.remove(account);
    }
    return next;
  }

  /** Returns the error for a request that its account's other requests keep waiting. */
  static ServiceException backlogError() {
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE,
        "Too many large or compressed requests are waiting for a processor. The request was not"
            + " applied; send it again.");
  }

  public boolean isClosed() {
    return threads.isClosed();
  }

  /**
   * Rejects new tasks. Waiting ones still run, and must either check {@link #isClosed} or stop at a
   * deadline.
   */
  @Override
  public void close() {
    threads.close();
  }
}
