package io.stillpoint.postgres.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.support.drop.DropAttempt;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Manages tables whose catalog and data share one database. Each operation is one transaction. */
final class SharedLayout implements Layout {
  private final Database database;
  private final Runnable beforeDrop;

  /** Creates the layout. See {@link TableDdl#dropOrDefer} for {@code beforeDrop}. */
  SharedLayout(Database database, Runnable beforeDrop) {
    this.database = database;
    this.beforeDrop = beforeDrop;
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    return database.write(session -> TableDdl.join(session, deployment), deadline);
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return database.write(session -> TableDdl.create(session, table), deadline);
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return database.read(session -> Catalog.find(session, table, false), deadline);
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return database.read(Catalog::all, deadline);
  }

  @Override
  public StoredTable alter(
      TableId table,
      long expectedRevision,
      Bytes document,
      Set<Integer> spaces,
      Deadline deadline) {
    return database.write(
        session -> TableDdl.alter(session, table, expectedRevision, document, spaces), deadline);
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, long delayMillis, Deadline deadline) {
    return database.write(
        session -> Optional.ofNullable(TableDdl.delete(session, table, delayMillis, beforeDrop)),
        deadline);
  }

  @Override
  public List<PendingDrop> pendingDrops(Deadline deadline) {
    return database.read(PendingDrops::all, deadline);
  }

  @Override
  public DropAttempt tryDrop(TableId table, Deadline deadline) {
    return database.write(session -> PendingDrops.dropAndFinishDelete(session, table), deadline);
  }
}
