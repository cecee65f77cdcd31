package io.stillpoint.backup;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.backup.files.Manifest;
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.engine.job.JobHandler.Step;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Deletes a backup. The manifest goes first, so that the remains never look complete. */
final class DeleteHandler extends BackupJobHandler {
  DeleteHandler(BackupContext context, BooleanSupplier isServerStopping, BackupJob job) {
    super(context, isServerStopping, job);
  }

  @Override
  Step advance() {
    BackupStore store = context.writableStore(job());
    String folder = job().requireFolder();
    store.delete(folder + Manifest.FILE);
    context.onStep().accept(BackupStep.MANIFEST_DELETED);
    context.catalog().remove(job().require(BackupJob.Parameter.STORE), folder);
    List<BackupStore.StoredObject> objects = store.list(folder);
    Deadline until = Deadline.after(STEP_DURATION.multipliedBy(10));
    for (BackupStore.StoredObject object : objects) {
      store.delete(object.key());
      if (until.hasPassed()) {
        return unrecordedProgress();
      }
    }
    store.deletePartial(folder);
    return complete();
  }

  @Override
  boolean rollBack() {
    return true;
  }
}
