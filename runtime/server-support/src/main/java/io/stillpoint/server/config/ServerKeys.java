package io.stillpoint.server.config;

import static io.stillpoint.support.config.SettingTypes.constantOf;
import static io.stillpoint.support.config.SettingTypes.integer;
import static io.stillpoint.support.config.SettingTypes.secret;
import static io.stillpoint.support.config.SettingTypes.text;

import io.stillpoint.support.config.InstanceKeys;
import io.stillpoint.support.config.SecretReference;
import io.stillpoint.support.config.Setting;
import io.stillpoint.support.config.SettingType;
import io.stillpoint.support.config.SettingsSchema;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Declares the settings in {@code etc/stillpoint.cfg} that the launcher or the plugins bundle
 * reads. They are here because the engine, which validates the whole file, must know them too.
 * Backends do not use this class.
 */
public final class ServerKeys {
  /** The PID of the configuration. */
  public static final String PID = "stillpoint";

  /** The name of the file in {@code etc/}. */
  public static final String FILE = PID + ".cfg";

  public static final List<String> LISTENER_PIDS =
      List.of("io.stillpoint.http", "io.stillpoint.admin");

  /** The PIDs of all the server's own configurations. */
  public static final List<String> ALL_PIDS =
      Stream.of(List.of(PID), LISTENER_PIDS, List.of(BackupKeys.PID))
          .flatMap(List::stream)
          .toList();

  /** The highest value of both limits on the audit trail. */
  public static final int MAX_AUDIT_RETENTION = 99_999;

  /** Which jars may be installed (RT-8). */
  public enum Trust {
    /** Every backend. */
    ANY,

    /** Those that {@link ServerKeys#TRUSTED_JARS} lists. */
    PINNED,

    /** Those in which each entry is signed with one of {@link ServerKeys#TRUSTED_CERTIFICATES}. */
    SIGNED
  }

  private static final SettingType<String> DIGESTS =
      text("hexadecimal SHA-256 digests, separated by commas");

  public static final SettingsSchema SCHEMA = new SettingsSchema(SettingsSchema.EmptyValue.PARSED);

  public static final Setting<String> HOME =
      SCHEMA
          .declare("home", InstanceKeys.NAME)
          .defaultsTo("local")
          .role(Setting.Role.PER_SERVER)
          .describedAs(
              "The instance that holds the metadata store. The server cannot start without it, and"
                  + " [refuses a change](configuration.md) once it is in use;"
                  + " [`home:move`](several-servers.md) moves the store.");

  public static final Setting<String> PLACE =
      SCHEMA
          .declareFamily("place.<pattern>", "(?s).*", InstanceKeys.NAME)
          .optional("None")
          .describedAs(
              "The instance for new tables whose names match. The pattern with the most literal"
                  + " characters wins.");

  public static final Setting<String> DEFAULT_INSTANCE =
      SCHEMA
          .declare("default", InstanceKeys.NAME)
          .optional("The home instance")
          .describedAs("The instance for all other new tables.");

  public static final Setting<SecretReference> MASTER_KEY =
      SCHEMA
          .declare("masterKey", secret())
          .optional("`keys/master.key` in the data folder")
          .role(Setting.Role.PER_SERVER)
          .describedAs("The [master key](security.md#the-master-key).");

  public static final Setting<Trust> TRUST =
      SCHEMA
          .declare("trust", constantOf(Trust.class))
          .defaultsTo("any")
          .role(Setting.Role.PER_SERVER)
          .describedAs(
              "[Which jars may be installed](plugins.md#restrict-which-jars-can-be-installed).");

  public static final Setting<String> TRUSTED_JARS =
      SCHEMA
          .declare("trust.sha256", DIGESTS)
          .defaultsTo("")
          .role(Setting.Role.PER_SERVER)
          .describedAs("The jars that `trust=pinned` accepts.");

  public static final Setting<String> TRUSTED_CERTIFICATES =
      SCHEMA
          .declare("trust.certificates", DIGESTS)
          .defaultsTo("")
          .role(Setting.Role.PER_SERVER)
          .describedAs("The certificates whose signatures `trust=signed` accepts.");

  public static final Setting<String> REMOTE =
      SCHEMA
          .declareFamily("remote.<name>", "[\\w-]+", text("KEY=VALUE pairs, separated by spaces"))
          .optional("None")
          .role(Setting.Role.PER_SERVER)
          .describedAs(
              "A combination of secrets, files and addresses that [remote operators may use](remote.md#secrets-and-files).");

  public static final Setting<Integer> AUDIT_RETENTION_DAYS =
      SCHEMA
          .declare("auditRetentionDays", integer(1, MAX_AUDIT_RETENTION))
          .defaultsTo(90)
          .needsRestart()
          .role(Setting.Role.PER_SERVER)
          .describedAs("For how many days the archives of the [audit trail](audit.md) are kept.");

  public static final Setting<Integer> AUDIT_RETENTION_MIB =
      SCHEMA
          .declare("auditRetentionMiB", integer(1, MAX_AUDIT_RETENTION))
          .defaultsTo(1024)
          .needsRestart()
          .role(Setting.Role.PER_SERVER)
          .describedAs(
              "The size in MiB of each audit file's archives, beyond which the oldest are deleted.");

  private ServerKeys() {}

  /** Returns the name of the home instance, even an invalid one, which the engine will report. */
  public static String home(Map<String, String> configuration) {
    return configuration.getOrDefault(HOME.key(), HOME.defaultValue());
  }

  /** Returns whether a key's value names the instance for some new tables. */
  public static boolean placesTables(String key) {
    return DEFAULT_INSTANCE.covers(key) || PLACE.covers(key);
  }
}
