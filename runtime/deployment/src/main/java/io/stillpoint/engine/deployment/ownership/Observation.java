package io.stillpoint.engine.deployment.ownership;

/**
 * What a server has found in a database or a backup store. A check has stages, because each may
 * need calls that the one before must allow: first {@link Unopened}, then the deployment ID, then
 * the stamps. No component is null.
 */
public sealed interface Observation {
  /** Nothing has been read yet. */
  record Unopened() implements Observation {}

  /** The server could not read all that it needs. */
  record Incomplete() implements Observation {}

  /**
   * The database is missing or empty, and the backend asks whether to create it.
   *
   * @param expected what the server remembers of the instance
   */
  record NoDatabase(Contents expected) implements Observation {}

  /**
   * The deployment ID in the home's database.
   *
   * @param bound whether the metadata store that the server remembers has held tables or keys
   */
  record HomeId(Kinship kinship, boolean bound) implements Observation {}

  /** Whether another instance's database has joined this deployment, or one that it replaces. */
  record Membership(boolean ours) implements Observation {}

  /**
   * The stamps of a database that changed settings would use in place of the one that serves.
   *
   * @param hasStamp whether it has the last stamp that this server has verified
   */
  record Proposed(boolean holdsData, boolean hasStamp) implements Observation {}

  /**
   * The metadata store has registered no stamp for the instance.
   *
   * @param lacksItsTables whether the database has neither a stamp nor any of the instance's tables
   * @param strangers the servers that stamp the database without using this metadata store
   */
  record Unregistered(boolean lacksItsTables, Activity strangers) implements Observation {}

  /** The database has the registered stamp. See {@link Unregistered} for the strangers. */
  record HasStamp(Address address, Activity strangers) implements Observation {}

  /**
   * The database lacks the registered stamp. See {@link Unregistered} for the strangers.
   *
   * @param shared whether other servers can open the same database
   * @param peers the servers of this deployment that still find the stamp
   * @param peerServes whether a running server reports that it serves the instance
   */
  record LacksStamp(
      Gap gap,
      boolean registeredAddress,
      boolean holdsData,
      boolean shared,
      Activity peers,
      boolean peerServes,
      Activity strangers)
      implements Observation {}

  /** The server still has the default backup store, although the deployment may declare another. */
  record DefaultStore() implements Observation {}

  /**
   * The owner tokens in a backup store.
   *
   * @param newTimeline whether the home has been rolled back since its own token
   * @param rival whoever renews a token that is {@link Token#AHEAD}
   */
  record Store(Relative relative, Token token, boolean newTimeline, Activity rival)
      implements Observation {}

  /** What a server remembers of an instance whose database is missing. */
  enum Contents {
    NOTHING,
    TABLES,
    METADATA_STORE
  }

  /** How the metadata store in a home relates to the one that the server remembers. */
  enum Kinship {
    /** No server has used the database as its home. */
    NONE,
    /** It is the same store, or was moved from it. */
    SAME,
    /** It is a detached clone of the remembered store. */
    DETACHED,
    /** It has replaced the remembered store, which may have been a clone, after a loss. */
    SUCCESSOR,
    /** It is the original of the clone that this server has detached. */
    ORIGINAL,
    /** Any other store, also one that the server has abandoned, or one in memory. */
    UNRELATED
  }

  /** Where a database with the registered stamp is. */
  enum Address {
    REGISTERED,
    /** A new address, at which another server's later stamp has appeared. */
    ALIAS,
    /** A new address, while no other server uses the instance. */
    ONLY,
    /** A new address, while other servers may use the registered one. */
    UNPROVEN,
    /** The home of which this server has used a possible clone, and which it has never stamped. */
    ORIGINAL
  }

  /** What a database has in place of the registered stamp. */
  enum Gap {
    NO_STAMP,
    EARLIER_STAMP,
    ABANDONED_TIMELINE,
    ANOTHER_IDENTITY
  }

  /** What a server has learned about other writers, by watching a counter that they raise. */
  enum Activity {
    /** The counter has not been watched for long enough. */
    UNKNOWN,
    NONE,
    ONGOING,
    /** They were active, and are silent now. They may only be restarting. */
    ENDED;

    /** Combines whether they were ever seen active, and whether they have been silent for long. */
    public static Activity of(boolean seen, boolean silent) {
      if (seen) {
        return silent ? ENDED : ONGOING;
      }
      return silent ? NONE : UNKNOWN;
    }
  }

  /** Whether a deployment with the same table IDs, such as a clone's original, uses a store. */
  enum Relative {
    NONE,
    /** A detached clone has got the store from a file that may be a copy of the original's. */
    POSSIBLE,
    PRESENT
  }

  /** How this deployment's token in a store compares with the home's. */
  enum Token {
    /** The store has none, and the home remembers no claim to this location. */
    UNCLAIMED,
    /** The store has none, although the home remembers its claim. */
    MISSING,
    /** The home has the same token, or a later one. */
    CURRENT,
    /** The store has seen a history that the home lacks. */
    AHEAD
  }
}
