package io.stillpoint.postgres.coordination;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.StoreTransfer;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.catalog.Databases;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.support.coordination.EpochSql;
import io.stillpoint.support.coordination.TransferSql;
import java.util.Optional;
import java.util.function.Supplier;

/** Implements the metadata store on the instance's catalog database. */
public final class PostgresCoordination implements CoordinationStore, StoreTransfer {
  private final Supplier<Databases> databases;
  private final VersionedKeyValueStore revisions;
  private final Intents intents;
  private final JobQueue jobs;
  private final Ownership ownership;
  private final Publications publications;

  /**
   * Creates the store.
   *
   * @param databases supplies the open databases, or throws {@code TransientException} if the
   *     instance is not connected
   */
  public PostgresCoordination(Supplier<Databases> databases) {
    this.databases = databases;
    Supplier<Database> database = () -> databases.get().catalog();
    revisions = new PostgresKeyValueStore(database);
    intents = new PostgresIntents(database);
    jobs = new PostgresJobs(database);
    ownership = new PostgresOwnership(database);
    publications = new PostgresPublications(database);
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

  /**
   * Returns the catalog's recovery epoch, which is the one that fencing tokens carry. In the
   * separate layout the incarnation also covers the data database, so it changes if either database
   * is restored.
   */
  @Override
  public Epoch epoch(Deadline deadline) {
    Databases open = databases.get();
    Epoch epoch = epoch(open.catalog(), deadline);
    return open.isShared()
        ? epoch
        : new Epoch(
            epoch.number(), epoch.incarnation() + " " + epoch(open.data(), deadline).incarnation());
  }

  private static Epoch epoch(Database database, Deadline deadline) {
    return database.read(EpochSql::current, deadline);
  }

  @Override
  public boolean hasOtherServers(Deadline deadline) {
    Database catalog = databases.get().catalog();
    return catalog.read(catalog.membership()::hasOtherServers, deadline);
  }

  @Override
  public Optional<StoreTransfer> transfer() {
    return Optional.of(this);
  }

  @Override
  public Contents export(Deadline deadline) {
    return databases.get().catalog().read(TransferSql::export, deadline);
  }

  @Override
  public void replace(Contents contents, Deadline deadline) {
    String raise =
        "INSERT INTO revision_ledger OVERRIDING SYSTEM VALUE"
            + " SELECT setval(name, greatest(nextval(name), ?)), '', '', 'transfer'"
            + " FROM pg_get_serial_sequence('revision_ledger', 'revision') name";
    databases
        .get()
        .catalog()
        .write(
            session -> TransferSql.replace(session, contents, PostgresJobs.NOW, raise), deadline);
  }
}
