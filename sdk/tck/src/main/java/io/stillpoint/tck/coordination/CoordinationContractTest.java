package io.stillpoint.tck.coordination;

import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.tck.harness.ContractTest;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/** Base class of the coordination contracts, with shortcuts to the stores of the open instance. */
public abstract class CoordinationContractTest extends ContractTest {
  /** A lease or delay that outlasts any test. */
  static final Duration ONE_HOUR = Duration.ofHours(1);

  @Override
  protected final boolean needsCoordinationStore() {
    return true;
  }

  final JobQueue jobs() {
    return coordinationStore().jobs();
  }

  /** Returns the optional facet, and skips the test if the backend does not have it. */
  final Ownership ownership() {
    return findOwnership().orElseGet(() -> Assumptions.abort("the Ownership facet is absent"));
  }

  final Optional<Ownership> findOwnership() {
    try {
      return Optional.of(coordinationStore().ownership());
    } catch (UnsupportedException e) {
      return Optional.empty();
    }
  }

  final Publications publications() {
    return coordinationStore().publications();
  }

  final VersionedKeyValueStore keyValues() {
    return coordinationStore().keyValues();
  }

  final boolean addJob(String id) {
    return jobs().add(id, "q", text("payload of " + id), Duration.ZERO, defaultDeadline());
  }

  final Optional<JobQueue.Claim> claim(String owner, Duration lease) {
    return jobs().claim("q", owner, lease, defaultDeadline());
  }

  /** Claims a job, failing the test if none is available. */
  final JobQueue.Claim requireClaim(String owner, Duration lease) {
    return claim(owner, lease).orElseThrow(() -> new AssertionError("no job can be claimed"));
  }

  /** Acquires an unowned resource, failing the test if it has an owner. */
  final FencingToken acquire(String resource, String owner) {
    return requireWon(ownership().acquire(resource, owner, defaultDeadline()));
  }

  final FencingToken takeOver(FencingToken replaced, String owner) {
    return requireWon(ownership().takeOver(replaced, owner, defaultDeadline()));
  }

  private static FencingToken requireWon(Ownership.AcquireResult result) {
    if (result instanceof Ownership.AcquireResult.Won won) {
      return won.token();
    }
    throw new AssertionError("ownership was not acquired: " + result);
  }
}
