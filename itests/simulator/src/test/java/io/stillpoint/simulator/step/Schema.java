package io.stillpoint.simulator.step;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.simulator.kernel.SimulatedProcess;
import io.stillpoint.simulator.model.Items;
import io.stillpoint.simulator.model.Setting;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.model.Violation;
import java.time.Duration;
import java.time.Instant;

/**
 * Translates between the model and DynamoDB's JSON. An item has the keys {@code h} and {@code r},
 * the value {@code v}, the index key {@code g}, and an expiry time {@code e} that no run reaches.
 */
final class Schema {
  static final int INDEX_KEYS = 3;

  /** The partition of the items that do expire. The model's {@link Items} leave them out. */
  static final String EXPIRING = "expiring";

  static final String TABLE =
      "'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'h','KeyType':'HASH'},"
          + "{'AttributeName':'r','KeyType':'RANGE'}],'AttributeDefinitions':"
          + "[{'AttributeName':'h','AttributeType':'S'},{'AttributeName':'r','AttributeType':'N'}]";

  private static final int PARTITIONS = 7;
  private static final long FAR_FUTURE =
      SimulatedProcess.START.plus(Duration.ofDays(3_650)).getEpochSecond();

  private static final String CREATE_INDEX =
      "'AttributeDefinitions':[{'AttributeName':'g','AttributeType':'N'}],"
          + "'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'byG','Projection':"
          + "{'ProjectionType':'ALL'},'KeySchema':[{'AttributeName':'g','KeyType':'HASH'}]}}]";

  /** Denies the reading of one partition, which only {@link #isOn} tries. */
  private static final String POLICY =
      "{'Statement':{'Effect':'Deny','Principal':'*','Action':'dynamodb:GetItem','Resource':'*',"
          + "'Condition':{'ForAnyValue:StringEquals':{'dynamodb:LeadingKeys':'denied'}}}}";

  private Schema() {}

  static String key(int key) {
    return "'Key':{" + keyAttributes(key) + "}";
  }

  private static String keyAttributes(int key) {
    return "'h':{'S':'p" + key % PARTITIONS + "'},'r':" + number(key);
  }

  static String number(long value) {
    return "{'N':'" + value + "'}";
  }

  static String item(int key, long value) {
    return "'Item':{%s,'v':%s,'g':%s,'e':%s}"
        .formatted(
            keyAttributes(key), number(value), number(value % INDEX_KEYS), number(FAR_FUTURE));
  }

  static String expiringItem(long id, Instant expiry) {
    return "'Item':{'h':{'S':'%s'},'r':%s,'e':%s}"
        .formatted(EXPIRING, number(id), number(expiry.getEpochSecond()));
  }

  /** Returns the members that make a write depend on an item's value. */
  static String condition(long expected) {
    return expected == Items.ABSENT
        ? "'ConditionExpression':'attribute_not_exists(v)'"
        : "'ConditionExpression':'v = :v','ExpressionAttributeValues':{':v':"
            + number(expected)
            + "}";
  }

  static boolean isExpiring(JsonNode item) {
    return item.at("/h/S").asText().equals(EXPIRING);
  }

  static int keyOf(JsonNode item) {
    return item.at("/r/N").asInt();
  }

  /**
   * Accepts a missing node too. Checks the other attributes, which follow from the key and value.
   */
  static long valueOf(JsonNode item) {
    if (item.isMissingNode()) {
      return Items.ABSENT;
    }
    long value = item.at("/v/N").asLong();
    boolean intact =
        value != Items.ABSENT
            && item.at("/h/S").asText().equals("p" + keyOf(item) % PARTITIONS)
            && item.at("/g/N").asLong(-1) == value % INDEX_KEYS
            && item.at("/e/N").asLong() == FAR_FUTURE;
    Violation.require(intact, Violation.Rule.ITEMS, "Nobody has written %s", item);
    return value;
  }

  static Reply<JsonNode> change(Site site, TableName table, Setting setting, boolean on) {
    return switch (setting) {
      case INDEX ->
          site.request(
              table,
              "UpdateTable",
              on ? CREATE_INDEX : "'GlobalSecondaryIndexUpdates':[{'Delete':{'IndexName':'byG'}}]");
      case TTL ->
          site.request(
              table,
              "UpdateTimeToLive",
              "'TimeToLiveSpecification':{'AttributeName':'e','Enabled':" + on + "}");
      case STREAM ->
          site.request(
              table,
              "UpdateTable",
              "'StreamSpecification':"
                  + (on
                      ? "{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'}"
                      : "{'StreamEnabled':false}"));
      case RECOVERY ->
          site.request(
              table,
              "UpdateContinuousBackups",
              "'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':" + on + "}");
      case POLICY ->
          site.request(
              table.account(),
              on ? "PutResourcePolicy" : "DeleteResourcePolicy",
              "{'ResourceArn':'arn:aws:dynamodb:us-east-1:%s:table/%s'%s}"
                  .formatted(
                      table.account(),
                      table.name(),
                      on ? ",'Policy':'" + POLICY.replace("'", "\\'") + "'" : ""));
    };
  }

  static Reply<Boolean> isOn(Site site, TableName table, Setting setting) {
    return switch (setting) {
      case INDEX -> shows(site, table, "DescribeTable", "IndexStatus", "ACTIVE");
      case TTL -> shows(site, table, "DescribeTimeToLive", "TimeToLiveStatus", "ENABLED");
      case STREAM -> shows(site, table, "DescribeTable", "StreamEnabled", "true");
      case RECOVERY ->
          shows(site, table, "DescribeContinuousBackups", "PointInTimeRecoveryStatus", "ENABLED");
      case POLICY ->
          isDenied(site.request(table, "GetItem", "'Key':{'h':{'S':'denied'},'r':{'N':'0'}}"));
    };
  }

  private static Reply<Boolean> isDenied(Reply<JsonNode> reply) {
    return reply.isRejectedAs("resource-based policy") ? Reply.of(true) : reply.map(item -> false);
  }

  static Reply<Boolean> isActive(Site site, TableName table) {
    return shows(site, table, "DescribeTable", "TableStatus", "ACTIVE");
  }

  private static Reply<Boolean> shows(
      Site site, TableName table, String operation, String field, String value) {
    return site.request(table, operation, "")
        .map(json -> json.findPath(field).asText().equals(value));
  }
}
