package io.stillpoint.tck.coordination;

import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.tck.storage.ContractTest;
import java.time.Duration;
import java.util.Optional;

/** The stores of the open instance, and the few words that their tests are written in. */
public abstract class CoordinationContractTest extends ContractTest {
  /** Longer than any test. */
  static final Duration LONG = Duration.ofHours(1);

  final JobQueue jobs() {
    return instance().coordination().jobs();
  }

  final Ownership ownership() {
    return instance().coordination().ownership();
  }

  final Publications publications() {
    return instance().coordination().publications();
  }

  final VersionedKeyValueStore revisions() {
    return instance().coordination().keyValues();
  }

  final boolean add(String id) {
    return jobs().add(id, "q", text("payload of " + id), Duration.ZERO, defaultDeadline());
  }

  final Optional<JobQueue.Claim> claim(String owner, Duration lease) {
    return jobs().claim("q", owner, lease, defaultDeadline());
  }

  /** Claims what must be there. */
  final JobQueue.Claim claimed(String owner, Duration lease) {
    return claim(owner, lease).orElseThrow(() -> new AssertionError("no job can be claimed"));
  }

  /** Becomes the first owner, which nobody else may be. */
  final FencingToken begun(String resource, String owner) {
    return won(ownership().acquire(resource, owner, defaultDeadline()));
  }

  final FencingToken takenOver(FencingToken replaced, String owner) {
    return won(ownership().takeOver(replaced, owner, defaultDeadline()));
  }

  private static FencingToken won(Ownership.AcquireResult taking) {
    if (taking instanceof Ownership.AcquireResult.Won won) {
      return won.token();
    }
    throw new AssertionError("not won: " + taking);
  }
}
