package io.stillpoint.system;

import static io.stillpoint.system.TestTable.attribute;
import static io.stillpoint.system.TestTable.key;
import static io.stillpoint.system.TestTable.n;
import static io.stillpoint.system.TestTable.s;
import static io.stillpoint.system.TestTable.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.TimeToLiveDescription;
import software.amazon.awssdk.services.dynamodb.model.TimeToLiveStatus;

/** Tests enabling TTL on existing items, expiry, and disabling. */
@Tag("DDB-6")
@ExtendWith(SharedServer.class)
class TimeToLiveIT {
  private static final String TABLE = "Expiring";
  private static final long YEAR = Duration.ofDays(365).toSeconds();
  private final DynamoDbClient client;

  TimeToLiveIT(DynamoDbClient client) {
    this.client = client;
  }

  private void set(String attribute, boolean enabled) {
    client.updateTimeToLive(r ->
        r.tableName(TABLE)
            .timeToLiveSpecification(t -> t.attributeName(attribute).enabled(enabled)));
  }

  private TimeToLiveDescription describe() {
    return client.describeTimeToLive(r -> r.tableName(TABLE)).timeToLiveDescription();
  }

  private void assertRejected(String message, String attribute, boolean enabled) {
    DynamoDbException error = assertThrows(DynamoDbException.class, () -> set(attribute, enabled));
    assertEquals(400, error.statusCode());
    assertTrue(error.getMessage().contains(message), error.getMessage());
  }

  private static Set<String> keys(TestTable table) {
    return table.scan().stream().map(item -> item.get("pk").s()).collect(Collectors.toSet());
  }

  @Test
  void deletesOnlyItemsWithValidPastTime() {
    TestTable table = TestTable.withHashKey(client, TABLE);
    long now = Instant.now().getEpochSecond();
    Map<String, AttributeValue> kept =
        Map.of(
            "future",
            n(now + 3600),
            "string",
            s(Long.toString(now - 1)),
            "ancient",
            n(now - 6 * YEAR),
            "millis",
            n(now * 1000),
            "negative",
            n(-1),
            "huge",
            n("1e125"));
    kept.forEach((name, time) -> table.put(with(key(name), "t", time)));
    table.put(with(key("backfilled"), "t", n(now - 4 * YEAR)));
    table.put(with(key("shortened"), "t", n(now + 3600)));
    assertRejected("already disabled", "t", false);
    assertRejected("length greater than or equal to 1", "", true);

    set("t", true);
    table.put(with(key("shortened"), "t", n(now + ".5")));
    Waits.until("TTL is enabled", () -> describe().timeToLiveStatus() == TimeToLiveStatus.ENABLED);
    assertEquals("t", describe().attributeName());
    assertRejected("already enabled", "t", true);
    assertRejected("active on a different AttributeName", "u", true);
    Waits.until("the expired items are gone", () -> kept.keySet().containsAll(keys(table)));
    assertEquals(kept.keySet(), keys(table));

    set("t", false);
    assertEquals(TimeToLiveStatus.DISABLED, describe().timeToLiveStatus());
    table.put(with(key("future"), "t", n(now - 1)));
    table.put(with(key("other"), "u", n(now - 1)));
    set("u", true);
    Waits.until("the new attribute applies", () -> table.get(key("other")).isEmpty());
    assertEquals(kept.keySet(), keys(table));
    set("u", false);
  }
}
