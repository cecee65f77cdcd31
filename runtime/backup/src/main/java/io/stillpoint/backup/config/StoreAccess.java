package io.stillpoint.backup.config;

/** Says whether this deployment may write to a backup store. */
public sealed interface StoreAccess {
  /** The metadata store has the backup store's token or a later one. */
  record Owned() implements StoreAccess {}

  /**
   * The backup store belongs to another history of this deployment. Either the home was rolled
   * back, or one of the two histories is a copy.
   *
   * @param own the token in the metadata store
   * @param stored the token in the backup store
   * @param newTimeline whether the servers have seen the rollback, and started a timeline
   */
  record Forked(OwnerToken own, OwnerToken stored, boolean newTimeline) implements StoreAccess {}

  /**
   * The home may be a clone, and the store that of its original. Or the server is new, and has only
   * the default store so far.
   */
  record Isolated(String reason) implements StoreAccess {}

  /**
   * This deployment is a detached clone, and the store is or may be that of its original, which has
   * the same table IDs.
   *
   * @param problem the cause and the remedy, for the operator
   */
  record Detached(String problem) implements StoreAccess {
    static Detached sharingWith(String original) {
      return new Detached(
          ("Backups and archives have stopped: this deployment is a detached copy of %s, which"
                  + " uses the same backup store. Give this one a store of its own. If the original"
                  + " is gone for good, run backup:delete --deployment %s instead.")
              .formatted(original, original));
    }

    static Detached withUnconfirmedStore() {
      return new Detached(
          "Backups and archives have stopped: this deployment is a detached copy, and "
              + BackupSettings.FILE
              + " may name the original's backup store. Remove the store from that file, and choose"
              + " this deployment's own with setting:set backup.store.");
    }
  }
}
