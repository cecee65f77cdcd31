package io.stillpoint.backup.config;

import static io.stillpoint.support.config.SettingTypes.flag;
import static io.stillpoint.support.config.SettingTypes.integer;
import static io.stillpoint.support.config.SettingTypes.listOf;
import static io.stillpoint.support.config.SettingTypes.millis;
import static io.stillpoint.support.config.SettingTypes.secret;

import io.stillpoint.server.config.BackupKeys;
import io.stillpoint.support.config.SecretReference;
import io.stillpoint.support.config.Setting;
import io.stillpoint.support.config.SettingValues;
import io.stillpoint.support.config.SettingsSchema;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The validated backup configuration.
 *
 * @param storeIsSet false if no key is about the store, which then is the default one
 * @param encryptionKeys the first encrypts the store's new files; empty for no encryption
 * @param allowUnencrypted whether an encrypted store may also hold plain files
 * @param rate the items per second that one backup or export may read, or 0 for no limit
 * @param maxSnapshotAge how long a backup or export may read a snapshot, or zero for no limit
 * @param buckets the locations for imports and exports, by the name that clients use
 */
public record BackupSettings(
    StoreLocation store,
    boolean storeIsSet,
    List<SecretReference> encryptionKeys,
    boolean allowUnencrypted,
    int gzipLevel,
    int rate,
    Duration maxSnapshotAge,
    Map<String, Bucket> buckets,
    List<Schedule> schedules) {
  public static final String PID = BackupKeys.PID;

  /** The keys of the configuration {@value #PID}. */
  public static final SettingsSchema SCHEMA =
      new SettingsSchema().include(LocationKeys.SCHEMA).include(Schedule.SCHEMA);

  static final Setting<List<SecretReference>> ENCRYPTION_KEYS =
      SCHEMA
          .declare("store.encryptionKey", listOf(secret()))
          .defaultsTo("")
          .describedAs(
              "[Encrypts the store](backups.md#encrypt-the-store). The first key encrypts"
                  + " new files. An empty value is an error.");

  static final Setting<Boolean> ALLOW_UNENCRYPTED =
      SCHEMA
          .declare("store.allowUnencrypted", flag())
          .defaultsTo("false")
          .describedAs("Reads plain files although there is an encryption key.");

  private static final Setting<Integer> GZIP_LEVEL =
      SCHEMA
          .declare("gzipLevel", integer(0, 9))
          .defaultsTo(6)
          .describedAs("The compression, from the fastest to the smallest.");

  private static final Setting<Integer> RATE =
      SCHEMA
          .declare("rate", integer(0, Integer.MAX_VALUE))
          .defaultsTo(0)
          .describedAs(
              "The items per second for each backup, export or verification, or 0 for no"
                  + " limit. `backup:create --rate` overrides it.");
  private static final Setting<Duration> MAX_SNAPSHOT_AGE =
      SCHEMA
          .declare("maxSnapshotAgeMillis", millis(0, Integer.MAX_VALUE))
          .defaultsTo(120_000)
          .describedAs(
              "How long a backup or export may read a snapshot, or 0 for no limit. A longer one"
                  + " [uses the change log](snapshots.md#long-copies).");

  /** A location in which the given accounts may read everything and create exports. */
  public record Bucket(StoreLocation location, List<String> accounts) {}

  /**
   * Parses a configuration. An unknown key is an error, because a misspelled one could send backups
   * to the wrong place.
   *
   * @throws IllegalArgumentException naming the first invalid key
   */
  public static BackupSettings of(Map<String, ?> configuration, Path dataFolder) {
    // Not requireValid(): a directory may have leftover S3 keys, whose values do not matter.
    SettingValues values = SCHEMA.read(configuration);
    Optional<String> unknown = values.unknownKeys();
    if (unknown.isPresent()) {
      throw new IllegalArgumentException(unknown.get());
    }
    StoreLocation store = StoreLocation.parse(LocationKeys.STORE, values, dataFolder);
    Map<String, Bucket> buckets = new HashMap<>();
    for (String name : values.names(LocationKeys.BUCKETS.location())) {
      buckets.put(name, bucket(name, values, dataFolder, store));
    }
    return new BackupSettings(
        store,
        configuration.keySet().stream().anyMatch(BackupKeys::isAboutStore),
        encryptionKeys(values),
        values.get(ALLOW_UNENCRYPTED),
        values.get(GZIP_LEVEL),
        values.get(RATE),
        values.get(MAX_SNAPSHOT_AGE),
        Map.copyOf(buckets),
        Schedule.parseAll(values));
  }

  /**
   * Returns a warning if a directory has keys of S3. Its location may only lack the {@code s3://}.
   *
   * @param configuration the one from which these settings were parsed
   */
  Optional<String> ignoredKeys(Map<String, ?> configuration) {
    List<String> ignored = new ArrayList<>();
    if (store.s3() == null) {
      ignored.addAll(LocationKeys.STORE.s3Keys());
    }
    buckets.forEach((name, bucket) -> {
      if (bucket.location().s3() == null) {
        ignored.addAll(LocationKeys.BUCKETS.named(name).s3Keys());
      }
    });
    ignored.removeIf(key -> Objects.toString(configuration.get(key), "").isBlank());
    return ignored.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "A location without s3:// is a directory, which ignores "
                + String.join(", ", new TreeSet<>(ignored))
                + ". Correct the location, or remove those keys.");
  }

  /** Returns the part of a configuration that is about the backup store. */
  static Map<String, String> storeKeys(Map<String, String> configuration) {
    Map<String, String> store = new HashMap<>(configuration);
    store.keySet().removeIf(key -> !BackupKeys.isAboutStore(key));
    return store;
  }

  private static List<SecretReference> encryptionKeys(SettingValues values) {
    List<SecretReference> secrets = values.get(ENCRYPTION_KEYS);
    if (secrets.isEmpty() && values.mentions(ENCRYPTION_KEYS)) {
      throw new IllegalArgumentException(
          ENCRYPTION_KEYS.key() + " is empty; remove it to write unencrypted files");
    }
    return secrets;
  }

  private static Bucket bucket(
      String name, SettingValues values, Path dataFolder, StoreLocation store) {
    LocationKeys keys = LocationKeys.BUCKETS.named(name);
    StoreLocation location = StoreLocation.parse(keys, values, dataFolder);
    if (location.contains(store)
        || store.contains(location)
        || location.contains(new StoreLocation(".", dataFolder.toAbsolutePath(), null))) {
      throw new IllegalArgumentException(
          keys.location().key()
              + " overlaps the backup store or contains the data folder, so clients could read the data of other accounts");
    }
    return new Bucket(location, values.get(LocationKeys.BUCKET_ACCOUNTS.named(name)));
  }
}
