package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Reads and replaces a whole store, so that {@code home:move} can move it to another instance
 * (COORD-11). An optional facet of {@link CoordinationStore}, whose rules on threads and errors
 * apply. The caller ensures that nothing else uses the store meanwhile, so a call may take long.
 * {@link Ownership} is neither read nor replaced.
 */
@ConsumerType
public interface StoreTransfer {
  /** Returns everything that the store holds. */
  Contents export(Deadline deadline);

  /**
   * Atomically replaces everything that the store holds, and starts a new epoch above both the
   * store's and that of the contents. Later revisions exceed both stores' too. A job keeps its
   * generation; if it is not DONE, it becomes READY without a delay. Safe to retry.
   */
  void replace(Contents contents, Deadline deadline);

  /**
   * The contents of a store. Intents and jobs are ordered oldest first.
   *
   * @param epoch the {@link Epoch#number}
   * @param revision the highest revision that any row has or had
   */
  record Contents(
      long epoch,
      long revision,
      List<VersionedRow> rows,
      List<Intent> intents,
      List<Job> jobs,
      List<Published> publications) {}

  /** A publication with its sources and parts, ordered as {@link Publications} returns them. */
  record Published(Publication publication, List<PinnedRevision> sources, List<Bytes> parts) {}
}
