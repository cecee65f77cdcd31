package io.stillpoint.engine.backend.settings;

import static io.stillpoint.support.config.SettingTypes.constantOf;
import static io.stillpoint.support.config.SettingTypes.flag;
import static io.stillpoint.support.config.SettingTypes.integer;
import static io.stillpoint.support.config.SettingTypes.matching;
import static io.stillpoint.support.config.SettingTypes.millis;
import static io.stillpoint.support.config.SettingTypes.nonEmptyListOf;
import static io.stillpoint.support.config.SettingTypes.secret;

import io.stillpoint.engine.admin.RolloutSettings;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.support.config.SecretReference;
import io.stillpoint.support.config.Setting;
import io.stillpoint.support.config.SettingValues;
import io.stillpoint.support.config.SettingsSchema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The validated contents of {@code etc/stillpoint.cfg}.
 *
 * @param home the instance that holds the metadata store
 * @param region the region used in ARNs
 * @param endpoint the host and port that DescribeEndpoints returns; empty to echo those the client
 *     used
 * @param masterKey a reference to the key that encrypts access keys; empty for the generated one
 * @param newMasterKey a reference to the key that is to replace the master key, or empty
 * @param slowRequest the duration from which a request is logged; zero to log none
 * @param auditData the data requests that the audit trail records
 * @param defaultInstance the instance for tables that match no placement
 * @param encryptedAtRest whether the operator declares that all storage is encrypted
 * @param instantTables whether table operations respond only once their effect is complete
 * @param streamShards the number of shards of a new stream, 1 to 10
 * @param placements the placement rules, most specific first
 * @param groups the table name patterns of each table group, by group name
 */
public record EngineSettings(
    String home,
    String region,
    String endpoint,
    String masterKey,
    String newMasterKey,
    Duration slowRequest,
    AuditData auditData,
    String defaultInstance,
    boolean encryptedAtRest,
    boolean instantTables,
    int streamShards,
    QuotaSettings quotas,
    RolloutSettings rollouts,
    List<Placement> placements,
    Map<String, List<Placement>> groups) {
  /** Selects requests other than control-plane changes and denials, which are always recorded. */
  public enum AuditData {
    NONE,
    WRITES,
    ALL
  }

  /** The keys of {@code etc/stillpoint.cfg}, including those that other bundles read. */
  public static final SettingsSchema SCHEMA =
      new SettingsSchema(SettingsSchema.EmptyValue.PARSED)
          .include(ServerKeys.SCHEMA)
          .include(QuotaSettings.SCHEMA)
          .include(RolloutKeys.SCHEMA);

  private static final Setting<List<String>> GROUP =
      SCHEMA
          .declareFamily("group.<name>", "(?s).*", nonEmptyListOf(Placement.PATTERN))
          .optional("None")
          .describedAs("The tables that `swap:start --group` moves together.");

  private static final Setting<String> REGION =
      SCHEMA
          .declare("region", matching("[a-z0-9-]{1,32}", "a region such as us-east-1"))
          .defaultsTo("us-east-1")
          .describedAs("The region in table ARNs.");

  private static final Setting<String> ENDPOINT =
      SCHEMA
          .declare("endpoint", matching("[A-Za-z0-9.\\-\\[\\]:]{1,255}", "a host and port"))
          .optional("The address that the client used")
          .concealed()
          .role(Setting.Role.PER_SERVER)
          .describedAs("What DescribeEndpoints returns.");

  private static final Setting<SecretReference> NEW_MASTER_KEY =
      SCHEMA
          .declare("newMasterKey", secret())
          .defaultsTo("")
          .role(Setting.Role.PER_SERVER)
          .describedAs("The key that a [rotation](security.md#rotate-the-master-key) changes to.");

  private static final Setting<Boolean> ENCRYPTED_AT_REST =
      SCHEMA
          .declare("encryptedAtRest", flag())
          .defaultsTo("false")
          .describedAs(
              "Declares that all storage is [encrypted](../api/README.md#encryption), so"
                  + " that `SSESpecification` is accepted.");

  private static final Setting<Boolean> INSTANT_TABLES =
      SCHEMA
          .declare("instantTables", flag())
          .defaultsTo("false")
          .describedAs(
              "Makes table operations [finish before they"
                  + " respond](../api/README.md#run-tests-written-for-an-emulator)."
                  + " `--instant-tables` also turns it on.");

  private static final Setting<Integer> STREAM_SHARDS =
      SCHEMA
          .declare("streamShards", integer(1, 10))
          .defaultsTo(1)
          .describedAs(
              "The number of shards of a [stream](../api/streams.md) that is enabled from"
                  + " now on.");

  private static final Setting<Duration> SLOW_REQUEST =
      SCHEMA
          .declare("slowRequestMillis", millis(0, 999_999_999))
          .defaultsTo(0)
          .describedAs(
              "[Logs requests](monitoring.md#logs) that take at least this long. 0 logs"
                  + " none.");

  private static final Setting<AuditData> AUDIT_DATA =
      SCHEMA
          .declare("auditData", constantOf(AuditData.class))
          .defaultsTo("none")
          .role(Setting.Role.PER_SERVER)
          .describedAs(
              "The data requests that the [audit trail](audit.md) records in"
                  + " `log/audit-data.log`.");

  public static final EngineSettings DEFAULT = of(Map.of());

  public EngineSettings {
    Objects.requireNonNull(home, "home");
    Objects.requireNonNull(region, "region");
    Objects.requireNonNull(endpoint, "endpoint");
    Objects.requireNonNull(defaultInstance, "defaultInstance");
    placements = placements.stream().sorted(Placement.MOST_SPECIFIC_FIRST).toList();
    groups = Map.copyOf(groups);
  }

  /**
   * Returns whether a table belongs to a table group.
   *
   * @throws IllegalArgumentException if the group is not defined
   */
  public boolean isInGroup(String group, String table) {
    List<Placement> patterns = groups.get(group);
    if (patterns == null) {
      throw new IllegalArgumentException(
          "There is no group '"
              + group
              + "'. To define it, set group."
              + group
              + "=<table name pattern> in etc/stillpoint.cfg. Defined groups: "
              + (groups.isEmpty() ? "none" : String.join(", ", new TreeSet<>(groups.keySet())))
              + ".");
    }
    return patterns.stream().anyMatch(pattern -> pattern.matches(table));
  }

  /** Returns the instance on which to create a table. */
  public String instanceFor(String table) {
    return placements.stream()
        .filter(placement -> placement.matches(table))
        .map(Placement::instance)
        .findFirst()
        .orElse(defaultInstance);
  }

  /**
   * Parses a configuration, using defaults for absent keys.
   *
   * @throws IllegalArgumentException listing each invalid key and its allowed values
   */
  public static EngineSettings of(Map<String, ?> configuration) {
    SettingValues values = SCHEMA.read(configuration).requireValid();
    String home = values.get(ServerKeys.HOME);
    return new EngineSettings(
        home,
        values.get(REGION),
        values.find(ENDPOINT).orElse(""),
        values.find(ServerKeys.MASTER_KEY).orElse(SecretReference.NONE).toString(),
        values.get(NEW_MASTER_KEY).toString(),
        values.get(SLOW_REQUEST),
        values.get(AUDIT_DATA),
        values.find(ServerKeys.DEFAULT_INSTANCE).orElse(home),
        values.get(ENCRYPTED_AT_REST),
        values.get(INSTANT_TABLES),
        values.get(STREAM_SHARDS),
        QuotaSettings.parse(values),
        RolloutKeys.parse(values),
        parsePlacements(values),
        parseGroups(values));
  }

  private static List<Placement> parsePlacements(SettingValues values) {
    List<Placement> placements = new ArrayList<>();
    for (String pattern : values.names(ServerKeys.PLACE)) {
      Setting<String> rule = ServerKeys.PLACE.named(pattern);
      if (Placement.PATTERN.parse(pattern).isEmpty()) {
        throw new IllegalArgumentException(
            rule.key() + ": after 'place.', use " + Placement.PATTERN.allowed());
      }
      placements.add(new Placement(pattern, values.get(rule)));
    }
    return placements;
  }

  private static Map<String, List<Placement>> parseGroups(SettingValues values) {
    Map<String, List<Placement>> groups = new TreeMap<>();
    for (String name : values.names(GROUP)) {
      List<String> patterns = values.get(GROUP.named(name));
      groups.put(name, patterns.stream().map(pattern -> new Placement(pattern, "")).toList());
    }
    return groups;
  }
}
