package io.stillpoint.tck.suite;

import io.stillpoint.tck.coordination.FairDrainContract;
import io.stillpoint.tck.coordination.IntentsContract;
import io.stillpoint.tck.coordination.JobQueueContract;
import io.stillpoint.tck.coordination.KeyValueContract;
import io.stillpoint.tck.coordination.OwnershipContract;
import io.stillpoint.tck.coordination.PublicationsContract;
import io.stillpoint.tck.coordination.RecoveryContract;
import io.stillpoint.tck.coordination.SharedStoreContract;
import io.stillpoint.tck.coordination.StoreExtremesContract;
import io.stillpoint.tck.coordination.StoreFastPathContract;
import io.stillpoint.tck.coordination.TransferContract;
import io.stillpoint.tck.durability.CrashContract;
import io.stillpoint.tck.durability.DiskErrorContract;
import io.stillpoint.tck.durability.DurabilityContract;
import io.stillpoint.tck.durability.UpgradeContract;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.snapshot.AgeContract;
import io.stillpoint.tck.snapshot.DescriptionContract;
import io.stillpoint.tck.snapshot.HeldCommitContract;
import io.stillpoint.tck.snapshot.InstantContract;
import io.stillpoint.tck.snapshot.InterruptionContract;
import io.stillpoint.tck.snapshot.IsolationContract;
import io.stillpoint.tck.snapshot.KeyOrderContract;
import io.stillpoint.tck.snapshot.OpenErrorsContract;
import io.stillpoint.tck.snapshot.PausedOpenContract;
import io.stillpoint.tck.snapshot.ReleaseContract;
import io.stillpoint.tck.snapshot.UnsupportedSnapshotsContract;
import io.stillpoint.tck.storage.AtomicityContract;
import io.stillpoint.tck.storage.CatalogContract;
import io.stillpoint.tck.storage.CommitContract;
import io.stillpoint.tck.storage.ConcurrencyContract;
import io.stillpoint.tck.storage.DeletionContract;
import io.stillpoint.tck.storage.ExclusiveContract;
import io.stillpoint.tck.storage.ExtremesContract;
import io.stillpoint.tck.storage.FastPathContract;
import io.stillpoint.tck.storage.FenceContract;
import io.stillpoint.tck.storage.LifecycleContract;
import io.stillpoint.tck.storage.LinearizabilityContract;
import io.stillpoint.tck.storage.LockContract;
import io.stillpoint.tck.storage.ModelContract;
import io.stillpoint.tck.storage.OverlapContract;
import io.stillpoint.tck.storage.RangeContract;
import io.stillpoint.tck.storage.ReadContract;
import io.stillpoint.tck.storage.WeakeningContract;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The whole TCK. A vendor's test class extends this class and implements {@link #backend}.
 *
 * <p>The backend's {@linkplain BackendUnderTest#properties properties} and services select the
 * contracts. The run ends with a report of what it proved and what it could not observe, on
 * standard output and in {@code target/tck-CLASS.txt}. See docs/writing-a-backend/tck.md.
 */
@ExtendWith(TckRun.class)
public abstract class BackendTck implements BackendSource {
  @Nested
  class Catalogs extends CatalogContract {}

  @Nested
  class Reads extends ReadContract {}

  @Nested
  class Ranges extends RangeContract {}

  @Nested
  class Commits extends CommitContract {}

  @Nested
  class Concurrent extends ConcurrencyContract {}

  @Nested
  class Models extends ModelContract {}

  @Nested
  class Atomicity extends AtomicityContract {}

  @Nested
  class Fences extends FenceContract {}

  @Nested
  class Histories extends LinearizabilityContract {}

  @Nested
  class FastPaths extends FastPathContract {}

  @Nested
  class Extremes extends ExtremesContract {}

  @Nested
  class Weakenings extends WeakeningContract {}

  @Nested
  class Lifecycles extends LifecycleContract {}

  @Nested
  class Deletions extends DeletionContract {}

  @Nested
  class Locks extends LockContract {}

  @Nested
  @Needs({Feature.DURABLE, Feature.EXCLUSIVE})
  class Exclusive extends ExclusiveContract {}

  @Nested
  @Needs({Feature.DURABLE, Feature.OVERLAPPING})
  class Overlaps extends OverlapContract {}

  @Nested
  @Needs(Feature.DURABLE)
  class Durability extends DurabilityContract {}

  @Nested
  @Needs(Feature.DURABLE)
  class Upgrades extends UpgradeContract {}

  @Nested
  @Needs(Feature.DURABLE)
  class Crashes extends CrashContract {}

  @Nested
  @Needs(Feature.DURABLE)
  class DiskErrors extends DiskErrorContract {}

  @Nested
  @Needs(Feature.SNAPSHOTS)
  class Instants extends InstantContract {}

  @Nested
  @Needs(Feature.SNAPSHOTS)
  class Isolation extends IsolationContract {}

  @Nested
  @Needs(Feature.SNAPSHOTS)
  class Ages extends AgeContract {}

  @Nested
  @Needs(Feature.SNAPSHOTS)
  class PausedOpens extends PausedOpenContract {}

  @Nested
  @Needs(Feature.SNAPSHOTS)
  class HeldCommits extends HeldCommitContract {}

  @Nested
  @Needs(Feature.SNAPSHOTS)
  class Descriptions extends DescriptionContract {}

  @Nested
  @Needs(Feature.SNAPSHOTS)
  class KeyOrder extends KeyOrderContract {}

  @Nested
  @Needs(Feature.SNAPSHOTS)
  class OpenErrors extends OpenErrorsContract {}

  @Nested
  @Needs(Feature.SNAPSHOTS)
  class Releases extends ReleaseContract {}

  @Nested
  @Needs(Feature.SNAPSHOTS)
  class Interruptions extends InterruptionContract {}

  @Nested
  @Needs(Feature.NO_SNAPSHOTS)
  class NoSnapshots extends UnsupportedSnapshotsContract {}

  @Nested
  class RevisionRows extends KeyValueContract {}

  @Nested
  class IntentRows extends IntentsContract {}

  @Nested
  class Transfers extends TransferContract {}

  @Nested
  class Jobs extends JobQueueContract {}

  @Nested
  @Needs(Feature.COORDINATION)
  class Owners extends OwnershipContract {}

  @Nested
  class Published extends PublicationsContract {}

  @Nested
  class StoreFastPaths extends StoreFastPathContract {}

  @Nested
  class StoreExtremes extends StoreExtremesContract {}

  @Nested
  @Needs({Feature.DURABLE, Feature.OVERLAPPING})
  class SharedStores extends SharedStoreContract {}

  @Nested
  @Needs(Feature.DURABLE)
  class Recoveries extends RecoveryContract {}

  @Nested
  @Needs({Feature.COORDINATION, Feature.DURABLE, Feature.EXCLUSIVE})
  class FairDrains extends FairDrainContract {}
}
