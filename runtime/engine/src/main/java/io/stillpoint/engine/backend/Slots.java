package io.stillpoint.engine.backend;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * Bounds the long-running work of this server on each instance (SNAP-8). Slots are granted in the
 * order of the first attempt, and no call blocks. Thread-safe.
 *
 * <p>Two rules prevent deadlocks. A job has one {@link Slot}, so it cannot hold a slot of one
 * instance while it waits for another's. And a job releases its slot before it waits for another
 * job or a snapshot permit.
 */
public final class Slots {
  /** How long a job waits before it asks for a slot again. */
  public static final Duration RETRY_DELAY = Duration.ofMillis(250);

  private final BackendDirectory backends;

  /** The slots that are held or awaited, oldest first. Guarded by this, like their fields. */
  private final List<Slot> queue = new ArrayList<>();

  Slots(BackendDirectory backends) {
    this.backends = backends;
  }

  /**
   * Creates a job's slot, which is not yet held.
   *
   * @param purpose describes the work to operators; may be called on any thread
   */
  public Slot forJob(Supplier<String> purpose) {
    return new Slot(purpose, false);
  }

  /** Creates the slot of an online copy, which the backend counts as well. */
  public Slot forCopy(String purpose) {
    return new Slot(() -> purpose, true);
  }

  /** Returns the status message of a job that waits for a slot. */
  public static String waitReason(String instance) {
    return "Waiting for a slot of '%s'; backend:info %<s shows the holders.".formatted(instance);
  }

  /** Describes the holder of each of an instance's slots in use. */
  public List<String> holders(String instance) {
    return holders(instance, usedByBackend(instance));
  }

  private synchronized List<String> holders(String instance, int usedByBackend) {
    List<Slot> held = select(instance, true);
    int copies = (int) held.stream().filter(slot -> slot.countedByBackend).count();
    List<String> holders = new ArrayList<>(describe(held));
    holders.addAll(Collections.nCopies(Math.max(0, usedByBackend - copies), "open snapshot"));
    return holders;
  }

  /** Describes the jobs that wait for a slot of an instance, in the order of their turns. */
  public synchronized List<String> waiters(String instance) {
    return describe(select(instance, false));
  }

  private List<Slot> select(String instance, boolean held) {
    return queue.stream().filter(s -> s.instance.equals(instance) && s.held == held).toList();
  }

  private static List<String> describe(List<Slot> slots) {
    return slots.stream().map(slot -> slot.purpose.get()).toList();
  }

  private int usedByBackend(String instance) {
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      Limits limits = lease.service().limits();
      return limits.slots() - limits.freeSlots();
    } catch (ServiceException | StorageException e) {
      return 0;
    }
  }

  /** One operation's claim to a slot. Its methods must not be called concurrently. */
  public final class Slot implements AutoCloseable {
    private final Supplier<String> purpose;
    private final boolean countedByBackend;
    private String instance = "";
    private boolean held;

    private Slot(Supplier<String> purpose, boolean countedByBackend) {
      this.purpose = purpose;
      this.countedByBackend = countedByBackend;
    }

    /**
     * Takes or keeps a slot of an instance, and gives up any claim on another. After a refusal the
     * caller keeps its place in the queue until it calls {@link #close}.
     */
    public boolean tryAcquire(String wanted) {
      if (!instance.equals(wanted)) {
        close();
      } else if (held) {
        return true;
      }
      Registration<StorageEngine> current = backends.services().storage(wanted);
      int limit = current == null ? 1 : current.properties().slots();
      int usedByBackend = usedByBackend(wanted);
      synchronized (Slots.this) {
        if (instance.isEmpty()) {
          instance = wanted;
          queue.add(this);
        }
        held = holders(wanted, usedByBackend).size() + select(wanted, false).indexOf(this) < limit;
        return held;
      }
    }

    /** Releases the slot or leaves the queue. The slot can be acquired again. */
    @Override
    public void close() {
      synchronized (Slots.this) {
        queue.remove(this);
        instance = "";
        held = false;
      }
    }
  }
}
