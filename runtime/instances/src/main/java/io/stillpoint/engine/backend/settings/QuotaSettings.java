package io.stillpoint.engine.backend.settings;

import static io.stillpoint.support.config.SettingTypes.flag;
import static io.stillpoint.support.config.SettingTypes.integer;
import static io.stillpoint.support.config.SettingTypes.longInteger;

import io.stillpoint.support.config.Setting;
import io.stillpoint.support.config.SettingType;
import io.stillpoint.support.config.SettingValues;
import io.stillpoint.support.config.SettingsSchema;
import java.util.Map;

/**
 * The quotas in {@code etc/stillpoint.cfg}.
 *
 * @param enforceCapacity whether provisioned throughput and on-demand maximums are enforced
 * @param burstSeconds for how long a table or index retains unused capacity
 * @param requestRates the requests per second, by account or {@value #EACH_ACCOUNT}
 * @param tableLimits the most tables, by account or {@value #EACH_ACCOUNT}
 */
public record QuotaSettings(
    boolean enforceCapacity,
    int burstSeconds,
    Map<String, Long> requestRates,
    Map<String, Long> tableLimits) {
  /** Stands for each account that has no limit of its own. */
  private static final String EACH_ACCOUNT = "*";

  private static final String ACCOUNT = "[0-9]{12}|\\*";
  private static final SettingType<Long> LIMIT = longInteger(1, 999_999_999);

  static final SettingsSchema SCHEMA = new SettingsSchema(SettingsSchema.EmptyValue.PARSED);

  private static final Setting<Boolean> ENFORCE_CAPACITY =
      SCHEMA
          .declare("enforceCapacity", flag())
          .defaultsTo("false")
          .describedAs(
              "[Enforces](quotas.md#enforce-capacity) provisioned throughput and on-demand"
                  + " maximums.");

  /** DynamoDB retains five minutes (Developer Guide, "Burst and adaptive capacity"). */
  private static final Setting<Integer> BURST_SECONDS =
      SCHEMA
          .declare("burstSeconds", integer(1, 999))
          .defaultsTo(300)
          .describedAs(
              "For how many seconds unused capacity is retained. Use 1 to test how an"
                  + " application handles throttling.");

  private static final Setting<Long> REQUESTS_PER_SECOND =
      SCHEMA
          .declareFamily("account.<id>.requestsPerSecond", ACCOUNT, LIMIT)
          .optional("No limit")
          .describedAs(
              "The rate of an account's requests of any kind, with a burst of one second."
                  + " The ID is 12 digits, or `*` for each account that has no such line.");

  private static final Setting<Long> MAX_TABLES =
      SCHEMA
          .declareFamily("account.<id>.maxTables", ACCOUNT, LIMIT)
          .optional("No limit")
          .describedAs("The number of an account's tables. The ID is 12 digits, or `*`.");

  public QuotaSettings {
    requestRates = Map.copyOf(requestRates);
    tableLimits = Map.copyOf(tableLimits);
  }

  static QuotaSettings parse(SettingValues values) {
    return new QuotaSettings(
        values.get(ENFORCE_CAPACITY),
        values.get(BURST_SECONDS),
        values.byName(REQUESTS_PER_SECOND),
        values.byName(MAX_TABLES));
  }

  /** Returns whether any rate may be limited. */
  public boolean limitsRates() {
    return enforceCapacity || !requestRates.isEmpty();
  }

  /** Returns an account's limit, or 0 if it has none. */
  public long requestsPerSecond(String account) {
    return limit(requestRates, account);
  }

  /** Returns an account's limit, or 0 if it has none. */
  public long maxTables(String account) {
    return limit(tableLimits, account);
  }

  private static long limit(Map<String, Long> limits, String account) {
    return limits.getOrDefault(account, limits.getOrDefault(EACH_ACCOUNT, 0L));
  }
}
