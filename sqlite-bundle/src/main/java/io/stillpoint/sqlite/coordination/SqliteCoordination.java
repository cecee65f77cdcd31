package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.StoreTransfer;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.support.coordination.EpochSql;
import io.stillpoint.support.coordination.TransferSql;
import java.util.Optional;
import java.util.function.Supplier;

/** Implements the coordination store on the instance's currently open database. */
public final class SqliteCoordination implements CoordinationStore, StoreTransfer {
  private final Supplier<Database> database;
  private final VersionedKeyValueStore revisions;
  private final Intents intents;
  private final JobQueue jobs;
  private final Ownership ownership;
  private final Publications publications;

  /**
   * Creates the store.
   *
   * @param database returns the open database, or throws TransientException if there is none
   */
  public SqliteCoordination(Supplier<Database> database) {
    this.database = database;
    revisions = new SqliteKeyValueStore(database);
    intents = new SqliteIntents(database);
    jobs = new SqliteJobs(database);
    ownership = new SqliteOwnership(database);
    publications = new SqlitePublications(database);
  }

  @Override
  public VersionedKeyValueStore keyValues() {
    return revisions;
  }

  @Override
  public Intents intents() {
    return intents;
  }

  @Override
  public JobQueue jobs() {
    return jobs;
  }

  @Override
  public Ownership ownership() {
    return ownership;
  }

  @Override
  public Publications publications() {
    return publications;
  }

  @Override
  public Epoch epoch(Deadline deadline) {
    return database.get().read(EpochSql::current, deadline);
  }

  @Override
  public Optional<StoreTransfer> transfer() {
    return Optional.of(this);
  }

  @Override
  public Contents export(Deadline deadline) {
    return database.get().read(TransferSql::export, deadline);
  }

  @Override
  public void replace(Contents contents, Deadline deadline) {
    String raise = "INSERT OR IGNORE INTO revision_ledger VALUES (?, '', '', 'transfer')";
    database
        .get()
        .write(session -> TransferSql.replace(session, contents, SqliteJobs.NOW, raise), deadline);
  }
}
