package io.stillpoint.engine.job;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.error.ServiceException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A job under its token; each run does one thing, and none begins before the last has ended. */
final class HeldJob<W extends Work> implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(HeldJob.class);
  private static final Bytes CANCELLED = Bytes.utf8("cancelled");

  private final JobMachine<W> machine;
  private final Claim claim;
  private final W work;
  private Bytes progress;
  private boolean saved = true;
  private long savedAt = System.nanoTime();
  private Bytes result;
  private volatile String problem = "";

  /** Whether it waits for others, and has given its place to one. */
  private volatile boolean aside;

  HeldJob(JobMachine<W> machine, Claim claim, W work) {
    this.machine = machine;
    this.claim = claim;
    this.work = work;
    this.progress = claim.job().progress();
    this.result = claim.job().cancelled() ? CANCELLED : null;
  }

  String id() {
    return claim.job().id();
  }

  JobMachine.Shown<W> shown() {
    return new JobMachine.Shown<>(work, problem);
  }

  boolean isAside() {
    return aside;
  }

  void close() {
    work.close();
  }

  @Override
  public void run() {
    boolean stepping = result == null && saved;
    Duration next;
    try {
      next = stepping ? step() : result == null ? save() : complete();
      problem = "";
    } catch (StorageException | ServiceException e) {
      LOG.info("The job {} waits: {}", id(), e.getMessage());
      next = failed(stepping, e.getMessage());
    } catch (RuntimeException | Error e) {
      // An Error too: without another run nobody would ever do the job, or take its place here.
      LOG.error("The job {} failed", id(), e);
      next = failed(stepping, "It failed: " + e);
    }
    if (next != null) {
      machine.later(this, next);
    }
  }

  /** Each of the three says how long to wait before the next run; null if there is none. */
  private Duration step() {
    Work.Step step = work.step();
    boolean waited = aside;
    aside = step instanceof Work.Step.Waits;
    if (step instanceof Work.Step.Crowded crowded) {
      return keep(crowded.pause());
    }
    machine.goesOn(id());
    if (step instanceof Work.Step.Waits waits) {
      if (!waited) {
        machine.wake();
      }
      progress = waits.progress();
      Duration pause = keep(waits.pause());
      // At its beginning other servers have to learn what it waits for.
      saved &= waited;
      return pause;
    }
    if (step instanceof Work.Step.Done done) {
      result = done.result();
    } else if (step instanceof Work.Step.More more) {
      progress = more.progress();
      saved = false;
    }
    return Duration.ZERO;
  }

  /** Keeps the job from others while it waits. */
  private Duration keep(Duration pause) {
    saved = System.nanoTime() - savedAt < machine.lease().toNanos() / 3;
    return pause;
  }

  private Duration save() {
    ClaimStatus standing;
    try (Lease<CoordinationStore> store = machine.store()) {
      standing =
          store
              .service()
              .jobs()
              .checkpoint(claim.token(), progress, machine.lease(), JobMachine.soon());
    }
    if (standing == ClaimStatus.FENCED) {
      LOG.info("The job {} is another server's now, or ended", id());
      machine.ended(this);
      return null;
    }
    saved = true;
    savedAt = System.nanoTime();
    if (standing == ClaimStatus.CANCELLED) {
      result = CANCELLED;
    }
    return Duration.ZERO;
  }

  private Duration complete() {
    try (Lease<CoordinationStore> store = machine.store()) {
      if (!store.service().jobs().complete(claim.token(), result, JobMachine.soon())) {
        LOG.info("The job {} was taken over while it ended", id());
      }
    }
    machine.ended(this);
    return null;
  }

  /**
   * The machine stops: whoever comes next may go on at once, from here. For when nothing of it runs
   * any more.
   */
  void park() {
    try {
      if (!saved && save() == null) {
        return;
      }
      if (result != null) {
        complete();
        return;
      }
      giveBack(Duration.ZERO);
    } catch (StorageException | ServiceException e) {
      LOG.info("The job {} goes on once its lease has ended: {}", id(), e.getMessage());
    }
    machine.ended(this);
  }

  /** Whether it was this server's still. */
  private boolean giveBack(Duration pause) {
    try (Lease<CoordinationStore> store = machine.store()) {
      return store.service().jobs().release(claim.token(), pause, JobMachine.soon());
    }
  }

  /** Gives a job back whose step failed; what the home instance did not take is said again. */
  private Duration failed(boolean stepping, String why) {
    problem = why;
    if (!stepping) {
      return JobMachine.RETRY;
    }
    // Were it not given back, the next run has to write, and learns whether the job is another's.
    saved = false;
    Duration pause = machine.pause(id());
    try {
      if (!giveBack(pause)) {
        machine.ended(this);
        return null;
      }
    } catch (StorageException | ServiceException e) {
      return JobMachine.RETRY;
    }
    machine.gaveBack(this, shown(), pause);
    return null;
  }
}
