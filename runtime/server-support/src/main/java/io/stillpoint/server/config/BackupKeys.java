package io.stillpoint.server.config;

/** What the engine and the plugins bundle must know of the backup settings. */
public final class BackupKeys {
  /** The PID of the settings of the backup store, the buckets and the schedules. */
  public static final String PID = "io.stillpoint.backup";

  /** The key of the backup store's location. */
  public static final String STORE = "store";

  private BackupKeys() {}

  /** Returns whether a key is about the backup store, such as {@code store.region}. */
  public static boolean isAboutStore(String key) {
    return key.equals(STORE) || key.startsWith(STORE + ".");
  }
}
