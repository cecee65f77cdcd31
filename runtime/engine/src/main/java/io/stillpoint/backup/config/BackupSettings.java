package io.stillpoint.backup.config;

import io.stillpoint.engine.request.Caller;
import io.stillpoint.support.config.InstanceConfiguration;
import io.stillpoint.support.config.SecretReference;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The validated backup configuration.
 *
 * @param encryptionKeys the first encrypts the store's new files; empty for no encryption
 * @param allowUnencrypted whether an encrypted store may also hold plain files
 * @param rate the items per second that one backup or export may read, or 0 for no limit
 * @param buckets the locations for imports and exports, by the name that clients use
 */
public record BackupSettings(
    StoreLocation store,
    List<SecretReference> encryptionKeys,
    boolean allowUnencrypted,
    int gzipLevel,
    int rate,
    Map<String, Bucket> buckets,
    List<Schedule> schedules) {
  public static final String PID = "io.stillpoint.backup";
  public static final String FILE = "etc/" + PID + ".cfg";

  private static final String S3_KEYS = "endpoint|region|accessKey|secretKey";
  private static final String KEYS =
      "gzipLevel|rate|store(\\.(encryptionKey|allowUnencrypted|"
          + S3_KEYS
          + "))?|bucket\\.[\\w.-]+\\.(location|accounts|"
          + S3_KEYS
          + ")|schedule\\.[\\w-]{1,64}\\.(job|tables|every|at|keep)";

  /** A location in which the given accounts may read everything and create exports. */
  public record Bucket(StoreLocation location, List<String> accounts) {}

  /**
   * Parses a configuration. An unknown key is an error, because a misspelled one could send backups
   * to the wrong place.
   *
   * @throws IllegalArgumentException naming the first invalid key
   */
  public static BackupSettings of(Map<String, ?> configuration, Path dataFolder) {
    List<String> keys = InstanceConfiguration.unknown(configuration, List.of());
    for (String key : keys) {
      if (!key.matches(KEYS)) {
        throw new IllegalArgumentException(
            InstanceConfiguration.quoteKey(configuration, key) + " is not a known key");
      }
    }
    InstanceConfiguration values = new InstanceConfiguration(configuration);
    StoreLocation store =
        StoreLocation.parse("store", values.text("store", "store"), values, dataFolder);
    int level = values.number("gzipLevel", 6);
    int rate = values.number("rate", 0);
    if (level < 0 || level > 9 || rate < 0) {
      throw new IllegalArgumentException(
          "gzipLevel must be from 0 to 9, and rate must not be negative");
    }
    return new BackupSettings(
        store,
        encryptionKeys(configuration, values),
        values.flag(EncryptedStore.PLAIN_SETTING),
        level,
        rate,
        names(keys, "bucket.")
            .collect(
                Collectors.toUnmodifiableMap(
                    name -> name, name -> bucket("bucket." + name, values, dataFolder, store))),
        names(keys, "schedule.").map(name -> Schedule.parse(name, values)).toList());
  }

  private static List<SecretReference> encryptionKeys(
      Map<String, ?> configuration, InstanceConfiguration values) {
    String key = EncryptedStore.KEY_SETTING;
    List<SecretReference> secrets =
        Stream.of(values.text(key, "").split(" *, *"))
            .filter(text -> !text.isEmpty())
            .map(text -> SecretReference.parse(key, text))
            .toList();
    if (secrets.isEmpty() && configuration.containsKey(key)) {
      throw new IllegalArgumentException(key + " is empty; remove it to write unencrypted files");
    }
    return secrets;
  }

  private static Bucket bucket(
      String key, InstanceConfiguration values, Path dataFolder, StoreLocation store) {
    StoreLocation location =
        StoreLocation.parse(key, values.text(key + ".location", ""), values, dataFolder);
    if (location.contains(store)
        || store.contains(location)
        || location.contains(new StoreLocation(".", dataFolder.toAbsolutePath(), null))) {
      throw new IllegalArgumentException(
          key
              + ".location overlaps the backup store or contains the data folder, so clients could read the data of other accounts");
    }
    return new Bucket(
        location, List.of(values.text(key + ".accounts", Caller.DEFAULT_ACCOUNT).split(" *, *")));
  }

  private static Stream<String> names(List<String> keys, String prefix) {
    return keys.stream()
        .filter(key -> key.startsWith(prefix))
        .map(key -> key.substring(prefix.length(), key.lastIndexOf('.')))
        .distinct();
  }
}
