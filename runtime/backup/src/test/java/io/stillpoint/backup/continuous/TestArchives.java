package io.stillpoint.backup.continuous;

import io.stillpoint.backup.store.BackupStore;

/** Looks into archives for the tests of other packages. */
public final class TestArchives {
  private TestArchives() {}

  /** Counts the writes that made a store's archives: each file, and each update of a manifest. */
  public static long writesTo(BackupStore store) {
    return store.list(Archive.ROOT).size()
        + Listing.archives(store).sources().stream().mapToLong(Archive::version).sum();
  }
}
