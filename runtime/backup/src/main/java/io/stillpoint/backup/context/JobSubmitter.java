package io.stillpoint.backup.context;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.backup.config.StoredRecords;
import io.stillpoint.backup.files.BackupInfo;
import io.stillpoint.backup.files.Manifest;
import io.stillpoint.backup.job.BackupJob;
import io.stillpoint.backup.job.BackupJob.Header;
import io.stillpoint.backup.job.BackupJob.Kind;
import io.stillpoint.backup.job.JobPayload;
import io.stillpoint.backup.job.SignedParts;
import io.stillpoint.backup.job.TablePlan;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.feature.TableEditor;
import io.stillpoint.engine.feature.TableLookup;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.model.ImportFormat;
import io.stillpoint.transfer.store.BackupException;
import io.stillpoint.transfer.store.ReadableStore;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates the requests of jobs, checks and signs them, and adds them to the queue.
 *
 * <p>Methods block. They throw {@code ServiceException}, {@code StorageException} or {@link
 * BackupException}. Thread-safe.
 */
public final class JobSubmitter {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration SOURCE_WAIT = Duration.ofSeconds(4);

  private final BackupContext context;
  private final TableLookup lookup;
  private final TableEditor editor;
  private final StorePreconditions preconditions;
  private final StoreCalls storeCalls;
  private final ItemSources sources;
  private final Runnable wakeRunner;

  public JobSubmitter(
      BackupContext context,
      TableLookup lookup,
      TableEditor editor,
      StorePreconditions preconditions,
      StoreCalls storeCalls,
      ItemSources sources,
      Runnable wakeRunner) {
    this.context = context;
    this.lookup = lookup;
    this.editor = editor;
    this.preconditions = preconditions;
    this.storeCalls = storeCalls;
    this.sources = sources;
    this.wakeRunner = wakeRunner;
  }

  /** Returns the header of a job that is requested now, with a random ID. */
  public Header newHeader(TableDefinition table) {
    return header(newId(), table);
  }

  public Header header(String id, TableDefinition table) {
    return new Header(id, table, lookup.region(), context.stores().settings().store().text(), null);
  }

  private String newId() {
    return Header.id(context.now(), RANDOM.nextInt());
  }

  /**
   * Creates the request of a restore, without storing it.
   *
   * @param from null for the configured store
   */
  public BackupJob.Restore newRestore(
      TablePlan plan, BackupJob.Restore.Source source, @Nullable SourceStore from) {
    Header header =
        from == null
            ? newHeader(plan.loading())
            : new Header(newId(), plan.loading(), lookup.region(), JobPayload.NO_STORE, null);
    return new BackupJob.Restore(header, plan.finished(), source, from);
  }

  /** Creates the request of an import, without storing it. */
  public BackupJob.Import newImport(
      TablePlan plan,
      BackupJob.Import.Source source,
      ImportFormat format,
      BackupJob.@Nullable ClientToken token) {
    return new BackupJob.Import(
        newHeader(plan.loading()), plan.finished(), source, format.encode(), token);
  }

  /** Queues a job that needs no preparation, such as a verification. */
  public <J extends BackupJob> J start(J job) {
    checkStore(job);
    if (job instanceof BackupJob.Write write && job.kind() == Kind.EXPORT) {
      context.deletions().sign(SignedParts.ofExport(write));
    }
    context.jobs().submit(job);
    wakeRunner.run();
    return job;
  }

  /** Refuses a job whose store or bucket cannot serve it. */
  private void checkStore(BackupJob job) {
    switch (job) {
      case BackupJob.Backup _, BackupJob.StagedExport _, BackupJob.Delete _ ->
          preconditions.requireWritable();
      case BackupJob.Export export -> {
        context.store(export);
        ReadableStore.requireInside(export.folder());
      }
      case BackupJob.Restore restore when restore.sourceStore() == null ->
          preconditions.requireReadable();
      case BackupJob.Restore _, BackupJob.Import _, BackupJob.Verify _ -> {}
    }
  }

  /**
   * Starts a restore or import, and creates its table. Creates nothing if the source cannot be
   * opened.
   *
   * @param job a job whose table has the status CREATING and no due time
   * @throws ServiceException RESOURCE_IN_USE if the name is taken
   */
  public <J extends BackupJob.Load> J startLoading(J job, String instance) {
    checkStore(job);
    TableDefinition table = job.table();
    if (lookup
        .registration(table.account(), table.name(), TableData.defaultDeadline())
        .isPresent()) {
      throw TableErrors.exists(table.name());
    }
    // If the store is slow, the job reports an unusable source instead.
    storeCalls.checkSource(Deadline.after(SOURCE_WAIT), () -> sources.open(job));
    SignedParts.ofSource(job).ifPresent(record -> context.signer().sign(List.of(record)));
    // Queue first: a job without a table fails, but a table without a job would stay CREATING.
    context.jobs().submit(job);
    try {
      editor.create(table, instance);
    } catch (ServiceException | TransientException e) {
      if (!(e instanceof ServiceException service
          && service.type() == ErrorType.INTERNAL_SERVER_ERROR)) {
        // Servers that start together with one seed race for the name, and nothing has failed.
        boolean nameTaken =
            e instanceof ServiceException refusal && refusal.type() == ErrorType.RESOURCE_IN_USE;
        context
            .jobs()
            .withdraw(
                job,
                nameTaken
                    ? Problem.of(
                        Problem.Code.CANCELED, "Another request has created the table first.")
                    : Problem.ofFailure(e, Throwables.message(e)));
      }
      throw e;
    } finally {
      wakeRunner.run();
    }
    return job;
  }

  /**
   * Removes a backup from the listing, and deletes its files in the background.
   *
   * @throws ServiceException BACKUP_IN_USE if it is being created or restored; VALIDATION for a
   *     system backup that has not expired, if the catalog differs from the backup's manifest, or
   *     if the master key is unusable
   */
  public void delete(BackupInfo backup) {
    Instant expiry = backup.expiry();
    if (expiry != null && context.now().isBefore(expiry)) {
      throw ServiceException.validation(
          "Invalid Request: User is not allowed to delete the system backup with arn "
              + backup.arn()
              + ". It will automatically expire on "
              + expiry);
    }
    BackupJob user = findUser(backup).orElse(null);
    if (user != null) {
      String activity =
          switch (user) {
            case BackupJob.Restore _ -> "used to restore table";
            case BackupJob.Delete _ -> "deleted";
            default -> "created";
          };
      throw new ServiceException(
          ErrorType.BACKUP_IN_USE, "Backup is being " + activity + ": " + backup.arn());
    }
    var job = new BackupJob.Delete(newHeader(backup.table()), backup.folder());
    checkStore(job);
    if (!storeCalls
        .call(Deadline.after(SOURCE_WAIT), () -> isListedAsStored(backup))
        .orElseThrow(() -> new BackupException("The backup store is slow.", true, null))) {
      throw ServiceException.validation(
          "The catalog's entry of "
              + backup.arn()
              + " differed from the backup, and was corrected. List the backups again.");
    }
    context.deletions().sign(SignedParts.ofDeletion(job));
    context.jobs().submit(job);
    wakeRunner.run();
  }

  /**
   * Like {@link #delete}, for a backup that was chosen by its name. A writer of the database can
   * change that name in the catalog, so the backup's manifest must confirm it.
   */
  public void deleteByName(BackupInfo backup) {
    try {
      Manifest.read(
          context.owner().readable(context.stores().settings()), backup.folder() + Manifest.FILE);
    } catch (BackupException e) {
      if (!StoredRecords.affectsOneFile(e)) {
        throw e;
      }
      throw ServiceException.validation(
          "The name of this backup cannot be confirmed, so delete it by its ID from backup:list. "
              + e.getMessage());
    }
    delete(backup);
  }

  private boolean isListedAsStored(BackupInfo backup) {
    try {
      return context.catalog().confirm(backup);
    } catch (BackupException e) {
      if (!StoredRecords.affectsOneFile(e)) {
        throw e;
      }
      // A user must be able to delete a damaged backup.
      return true;
    }
  }

  public boolean isInUse(BackupInfo backup) {
    return findUser(backup).isPresent();
  }

  private Optional<BackupJob> findUser(BackupInfo backup) {
    // A client sees its restored table ACTIVE just before the job is recorded as complete.
    return context.jobs().active(job -> job.usesBackup(backup.folder())).stream()
        .filter(job ->
            job.kind() != Kind.RESTORE
                || context.locate(job.table()).filter(LocatedTable::serves).isEmpty())
        .findFirst();
  }
}
