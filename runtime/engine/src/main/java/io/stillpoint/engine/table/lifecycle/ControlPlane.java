package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendServices;
import io.stillpoint.engine.backend.InstanceAdmission;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.deployment.InstanceVerifier;
import io.stillpoint.engine.table.backfill.BackfillJobs;
import io.stillpoint.engine.table.recovery.RestoreMonitor;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles tables and instances in the background. Operators know it as the engine's poller.
 *
 * <p>Each pass admits new instances that belong to the deployment, resumes unfinished table
 * operations, and schedules pending status transitions and index backfills. A pass runs when an
 * instance changes, when work is due, and every {@link #FULL_PASS_INTERVAL}.
 *
 * <p>Thread-safe. Activation does not wait for a database.
 */
@Component(service = ControlPlane.class, immediate = true)
public final class ControlPlane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** Interval between full reconciliation passes. */
  private static final Duration FULL_PASS_INTERVAL = Duration.ofSeconds(10);

  private static final Duration RECLAIM_INTERVAL = Duration.ofMinutes(10);
  private static final int WORKER_THREADS = 3;

  private final BackendDirectory backends;
  private final BackendServices services;
  private final InstanceAdmission admission;
  private final InstanceVerifier verifier;
  private final EngineClock clock;
  private final Scheduler passes;
  private final Scheduler workers;
  private final TableLifecycle lifecycle;
  private final BackfillJobs backfills;
  private final TransitionScheduler transitions;
  private final RestoreMonitor restores;
  private final Consumer<String> listener = this::onInstanceChanged;
  private final ReconcilerStats stats = new ReconcilerStats();
  private final AtomicBoolean passRequested = new AtomicBoolean();

  /** Counts the requests for each instance whose admission is queued or running. */
  private final Map<String, Integer> admissionRequests = new ConcurrentHashMap<>();

  /** The serving instances for which {@link #scanTables} was queued since the last full pass. */
  private final Set<String> scanned = ConcurrentHashMap.newKeySet();

  /**
   * Cancels the next delayed pass, or is null. This field and the next are guarded by {@link
   * #passes}.
   */
  private @Nullable Runnable cancelPass;

  private Instant scheduledAt = Instant.EPOCH;

  @Activate
  public ControlPlane(
      @Reference BackendDirectory backends,
      @Reference BackendServices services,
      @Reference InstanceAdmission admission,
      @Reference EngineClock clock,
      @Reference InstanceVerifier verifier,
      @Reference TableLifecycle lifecycle,
      @Reference TransitionScheduler transitions,
      @Reference BackfillJobs backfills,
      @Reference RestoreMonitor restores) {
    this.backends = backends;
    this.services = services;
    this.admission = admission;
    this.clock = clock;
    this.verifier = verifier;
    this.lifecycle = lifecycle;
    this.transitions = transitions;
    this.backfills = backfills;
    this.restores = restores;
    passes = new Scheduler(clock, "control", 1);
    workers = new Scheduler(clock, "control-work", WORKER_THREADS);
    lifecycle.onDeferred(() -> wake("table"));
    services.addListener(listener);
    workers.repeat(lifecycle.deletedStreams()::reclaim, Duration.ofMinutes(1), RECLAIM_INTERVAL);
    passes.repeat(this::requestFullPass, FULL_PASS_INTERVAL, FULL_PASS_INTERVAL);
    wake("start");
  }

  /**
   * Stops background work. Another server, or this one after a restart, resumes it from the stored
   * state.
   */
  @Deactivate
  @Override
  public void close() {
    services.removeListener(listener);
    Scheduler.closeAll(List.of(passes, workers));
  }

  private void onInstanceChanged(String instance) {
    LOG.debug("Instance '{}' was added, changed or removed", instance);
    wake("instance");
    backfills.wake();
    restores.wake();
  }

  public ReconcilerStats.Summary stats() {
    return stats.summary();
  }

  /** Returns when the next delayed pass is due, not counting periodic full passes. */
  public Optional<Instant> nextPass() {
    synchronized (passes) {
      return cancelPass == null ? Optional.empty() : Optional.of(scheduledAt);
    }
  }

  /**
   * Requests a reconciliation pass without waiting for it.
   *
   * @param reason a one-word cause, counted in the statistics
   */
  public void wake(String reason) {
    stats.recordWake(reason);
    if (passRequested.compareAndSet(false, true)) {
      passes.schedule(this::runPass, Duration.ZERO);
    }
  }

  /**
   * Requests a pass that also rescans every instance's tables. This finds work that another server
   * abandoned, and changes that committed although their outcome was reported as unknown.
   */
  void requestFullPass() {
    scanned.clear();
    wake("timer");
    workers.schedule(this::refreshIdentities, Duration.ZERO);
  }

  private void refreshIdentities() {
    try {
      verifier.refresh(Deadline.after(TIMEOUT));
    } catch (StorageException | ServiceException e) {
      LOG.debug("Cannot read which instances hold tables: {}", e.getMessage());
    }
  }

  private void runPass() {
    stats.recordStart(clock.instant());
    try {
      reconcile();
    } finally {
      stats.recordEnd(clock.instant());
    }
  }

  private void reconcile() {
    // Clear the flag first, so that a change during this pass triggers another.
    passRequested.set(false);
    for (InstanceState instance : backends.instances()) {
      if (instance.rejected()) {
        continue;
      }
      String name = instance.name();
      if (!instance.isServing()) {
        scanned.remove(name);
        if (!instance.admitted()) {
          requestAdmission(name);
        }
      } else if (scanned.add(name)) {
        workers.schedule(() -> scanTables(name), Duration.ZERO);
      }
    }
    resumeIntents();
  }

  private void requestAdmission(String instance) {
    int requests = admissionRequests.merge(instance, 1, Integer::sum);
    if (requests == 1) {
      workers.schedule(() -> serveAdmissionRequests(instance), Duration.ZERO);
    }
  }

  /**
   * Makes one attempt at a time. A second one could end after the metadata store was found on
   * another instance, and record this one as the home again.
   */
  private void serveAdmissionRequests(String instance) {
    Integer served = admissionRequests.get(instance);
    try {
      // The metadata store may only be busy, and then no change of an instance triggers a pass.
      if (!tryAdmit(instance)) {
        schedulePass(RETRY_DELAY);
      }
    } finally {
      boolean requestedMeanwhile = !admissionRequests.remove(instance, served);
      if (requestedMeanwhile) {
        workers.schedule(() -> serveAdmissionRequests(instance), Duration.ZERO);
      }
    }
  }

  /**
   * Admits an instance if its database is the expected one. Returns false if the instance still
   * awaits admission.
   */
  private boolean tryAdmit(String instance) {
    try (Lease<StorageEngine> lease = admission.lease(instance)) {
      if (lease == null) {
        return true;
      }
      verifier.admit(lease, TIMEOUT);
      if (admission.isAdmitted(instance)) {
        workers.schedule(this::refreshIdentities, Duration.ZERO);
        return true;
      }
    } catch (ServiceException e) {
      LOG.debug("Cannot admit instance '{}' yet: {}", instance, e.getMessage());
    } catch (StorageException e) {
      LOG.warn("Cannot admit instance '{}' yet: {}", instance, e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("Unexpected failure while admitting instance '{}'", instance, e);
    }
    return false;
  }

  /** Schedules the transitions and jobs that the tables of an instance call for. */
  private void scanTables(String instance) {
    try {
      transitions.recover(instance);
    } catch (StorageException | ServiceException e) {
      LOG.info("Cannot list the tables of instance '{}'; will retry: {}", instance, e.getMessage());
      scanned.remove(instance);
      schedulePass(RETRY_DELAY);
    }
  }

  private void resumeIntents() {
    try {
      Optional<Instant> nextAttempt = lifecycle.resume(Deadline.after(TIMEOUT));
      nextAttempt.ifPresent(due -> schedulePass(Duration.between(clock.instant(), due)));
    } catch (ServiceException e) {
      // The home's return triggers another pass. If it was only busy, the next full pass retries.
      LOG.debug("Cannot resume unfinished table operations: {}", e.getMessage());
    } catch (StorageException e) {
      LOG.info("Cannot resume unfinished table operations; will retry: {}", e.getMessage());
      schedulePass(RETRY_DELAY);
    }
  }

  /** Schedules a delayed pass. Only the earliest request is kept. */
  private void schedulePass(Duration delay) {
    Instant at = clock.instant().plus(delay);
    synchronized (passes) {
      if (cancelPass != null && !scheduledAt.isAfter(at)) {
        return;
      }
      if (cancelPass != null) {
        cancelPass.run();
      }
      scheduledAt = at;
      cancelPass = passes.schedule(this::runScheduledPass, delay);
    }
  }

  private void runScheduledPass() {
    synchronized (passes) {
      // Clear first, so that this pass can schedule its successor.
      cancelPass = null;
    }
    stats.recordWake("due");
    runPass();
  }
}
