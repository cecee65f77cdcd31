package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.DetachedTask;
import io.stillpoint.plugins.PluginChange;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.support.concurrent.Failures;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.osgi.framework.BundleException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the changes of bundles one at a time, journals them, and deletes the jars that they leave
 * unused. Failures become {@link AdminException}. Thread safe.
 */
final class ChangeRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeRunner.class);

  /** A command may have to wait for the first poll after a start, which reads every jar in full. */
  private static final long LOCK_TIMEOUT_SECONDS = 60;

  private final ReentrantLock lock = new ReentrantLock();
  private final ChangeJournal journal;
  private final JarCopies copies;
  private final StoredJars jars;

  ChangeRunner(ChangeJournal journal, JarCopies copies, StoredJars jars) {
    this.journal = journal;
    this.copies = copies;
    this.jars = jars;
  }

  @FunctionalInterface
  interface Action<T> {
    T run() throws RejectedJarException, BundleException, InterruptedException, IOException;
  }

  /** Runs an action whose result the journal reports. */
  PluginChange change(String title, Action<PluginChange> action) {
    return run(title, action, Optional::of);
  }

  /** Runs an action that installs, updates or removes nothing. */
  <T> T call(String title, Action<T> action) {
    return run(title, action, result -> Optional.empty());
  }

  /**
   * Runs an action on a thread that a closing shell cannot interrupt. A half-finished change would
   * leave instances stopped.
   *
   * @param changeOf finds in the action's result what the journal should report, if anything
   */
  <T> T run(String title, Action<T> action, Function<T, Optional<PluginChange>> changeOf) {
    acquireLock();
    try {
      journal.begin(title);
      T result =
          DetachedTask.run(
              "stillpoint-bundles", () -> jars.keepDuring(() -> runAndCleanUp(action)));
      journal.succeed(changeOf.apply(result).orElse(null));
      return result;
    } catch (RuntimeException e) {
      journal.fail(e instanceof AdminException ? Failures.message(e) : "See log/stillpoint.log.");
      throw e;
    } finally {
      lock.unlock();
    }
  }

  /** Runs a poll, which may make changes, unless a change is running. */
  void ifIdle(Runnable poll) {
    if (lock.tryLock()) {
      try {
        poll.run();
      } finally {
        lock.unlock();
      }
    }
  }

  /** Like {@link #ifIdle}, but waits for a running change. */
  void whenIdle(Runnable poll) {
    acquireLock();
    try {
      poll.run();
    } finally {
      lock.unlock();
    }
  }

  private void acquireLock() {
    try {
      if (!lock.tryLock(LOCK_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new AdminException(
            "Another bundle change is in progress. Nothing was changed; retry when it has finished.");
      }
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private <T> T runAndCleanUp(Action<T> action) {
    try {
      return action.run();
    } catch (RejectedJarException e) {
      throw new AdminException(e.getMessage() + " Nothing was changed.");
    } catch (BundleException e) {
      throw FrameworkOperations.failure("The OSGi framework rejected the change", e);
    } catch (IOException e) {
      throw new AdminException("A plugin's file cannot be read or written: " + e.getMessage());
    } catch (InterruptedException e) {
      throw interrupted();
    } finally {
      deleteUnusedCopies();
    }
  }

  private void deleteUnusedCopies() {
    try {
      copies.deleteUnused();
    } catch (IOException e) {
      LOG.warn("Old copies of jars cannot be deleted: {}", e.getMessage());
    }
  }

  static AdminException interrupted() {
    Thread.currentThread().interrupt();
    return new AdminException("Interrupted: the shell disconnected or the server is stopping.");
  }
}
