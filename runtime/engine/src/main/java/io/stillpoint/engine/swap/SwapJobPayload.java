package io.stillpoint.engine.swap;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.util.Map;
import java.util.Objects;

/**
 * Identifies the swap that a job executes.
 *
 * @param id the swap ID
 * @param name the table name
 */
record SwapJobPayload(String id, String account, String name) {
  SwapJobPayload {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(name, "name");
  }

  static SwapJobPayload of(SwapRecord record) {
    return new SwapJobPayload(record.id(), record.account(), record.name());
  }

  /** Returns the name of the jobs that run after the given number of cutovers. */
  static String jobName(SwapRecord record, long cutovers) {
    return "swap/" + record.id() + "/" + cutovers;
  }

  /** Extracts the cutover count from a job ID, {@code swap/swapId/cutovers/attempt}. */
  static long cutovers(String jobId) {
    String[] parts = jobId.split("/", -1);
    return Long.parseLong(parts[parts.length - 2]);
  }

  Bytes encode() {
    return CanonicalJson.encode(
        Map.of(
            "id", AttributeValue.s(id),
            "account", AttributeValue.s(account),
            "name", AttributeValue.s(name)));
  }

  static SwapJobPayload decode(Bytes payload) {
    Map<String, AttributeValue> item = CanonicalJson.decodeItem(payload);
    return new SwapJobPayload(text(item, "id"), text(item, "account"), text(item, "name"));
  }

  private static String text(Map<String, AttributeValue> item, String name) {
    return ((AttributeValue.S) item.get(name)).value();
  }
}
