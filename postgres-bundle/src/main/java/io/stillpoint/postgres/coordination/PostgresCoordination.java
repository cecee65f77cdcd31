package io.stillpoint.postgres.coordination;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Presence;
import io.stillpoint.postgres.storage.Databases;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.function.Supplier;

/** The coordination contract on whichever database the instance has open: the catalog's. */
public final class PostgresCoordination implements CoordinationStore {
  private final Supplier<Databases> databases;
  private final VersionedKeyValueStore revisions;
  private final Intents intents;
  private final JobQueue jobs;
  private final Ownership ownership;
  private final Publications publications;

  /**
   * @param databases the open ones; throws TransientException while there are none
   */
  public PostgresCoordination(Supplier<Databases> databases) {
    this.databases = databases;
    Supplier<Database> database = () -> databases.get().catalog();
    revisions = new PostgresRevisions(database);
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

  /** The catalog's, which tokens have; its incarnation tells also when the data went back alone. */
  @Override
  public Epoch epoch(Deadline deadline) {
    Databases open = databases.get();
    Epoch epoch = epoch(open.catalog(), deadline);
    return open.areOne()
        ? epoch
        : new Epoch(
            epoch.number(), epoch.incarnation() + " " + epoch(open.data(), deadline).incarnation());
  }

  private static Epoch epoch(Database database, Deadline deadline) {
    return database.read(
        session -> {
          try (PreparedStatement select =
                  session.prepare("SELECT number, incarnation FROM recovery_epoch");
              ResultSet row = select.executeQuery()) {
            row.next();
            return new Epoch(row.getLong(1), row.getString(2));
          }
        },
        deadline);
  }

  @Override
  public boolean hasOtherServers(Deadline deadline) {
    return databases.get().catalog().read(Presence::hasOthers, deadline);
  }
}
