package io.stillpoint.server.metadata;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.StoreTransfer;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A coordination store on a hidden table of any {@link StorageEngine}. Each call reads its entries,
 * and commits one batch that expects them unchanged. It has no {@code Ownership} facet.
 *
 * <p>The first change creates the table, unless the database has had one before, and starts this
 * server's heartbeats. Stop or close the store before its storage. Thread-safe.
 */
public final class GenericStore implements CoordinationStore, AutoCloseable {
  /**
   * The collection of the row that marks a store as part of a move. Once a store with that row has
   * been exported, it serves only this collection until the row is deleted.
   */
  public static final String MOVE_COLLECTION = "store";

  /** The key of that row. */
  public static final String MOVE_KEY = "move";

  private final MetadataTable table;
  private final Membership membership;
  private final Intents intents;
  private final JobQueue jobs;

  /**
   * Creates a store without accessing the database.
   *
   * @param member describes this server; not called before the first change or look at the roster
   */
  public GenericStore(StorageEngine storage, Supplier<Member> member) {
    table = new MetadataTable(storage);
    membership = new Membership(table, member);
    intents = new GenericIntents(table, membership);
    jobs = new GenericJobs(table, membership);
  }

  /** Returns whether a table belongs to the store. Its document is not a table definition. */
  public static boolean owns(TableId table) {
    return table.equals(MetadataTable.ID) || table.equals(MetadataTable.CREATED_ID);
  }

  @Override
  public VersionedKeyValueStore keyValues() {
    return new GenericRows(table, membership);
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
  public Publications publications() {
    return new GenericPublications(table, membership);
  }

  /** Counts as a change, because joining may begin a new epoch. */
  @Override
  public Epoch epoch(Deadline deadline) {
    return membership.change(
        deadline,
        transaction -> {
          // Any read fails if the header is out of date.
          transaction.require(Key.ANCHOR);
          return new Epoch(transaction.header().epoch(), transaction.header().incarnation());
        });
  }

  /** A server that was killed counts until this one has missed eight of its heartbeats. */
  @Override
  public boolean hasOtherServers(Deadline deadline) {
    return membership.hasOtherServers(deadline);
  }

  @Override
  public Optional<StoreTransfer> transfer() {
    return Optional.of(new GenericTransfer(table, membership));
  }

  /** Returns whether this server has changed the store. Does not block. */
  public boolean isInUse() {
    return membership.hasEverJoined();
  }

  /** Ends the heartbeats without accessing the storage, which may be gone. Does not block. */
  public void stop() {
    membership.stop();
  }

  /** Ends the heartbeats, and tells the other servers. Blocks for at most two seconds. */
  @Override
  public void close() {
    membership.close();
  }
}
