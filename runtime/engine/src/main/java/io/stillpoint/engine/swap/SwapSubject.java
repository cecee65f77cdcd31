package io.stillpoint.engine.swap;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.util.Map;
import java.util.Objects;

/**
 * Which swap a job is about.
 *
 * @param id the swap's
 */
record SwapSubject(String id, String account, String name) {
  SwapSubject {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(name, "name");
  }

  static SwapSubject of(SwapRow row) {
    return new SwapSubject(row.id(), row.account(), row.name());
  }

  /** Names the jobs of the swap's way from one change of sides to the next. */
  static String job(SwapRow row, long switches) {
    return "swap/" + row.id() + "/" + switches;
  }

  /** Which of the ways a job of such a name is for. */
  static long switches(String job) {
    String[] words = job.split("/", -1);
    return Long.parseLong(words[words.length - 2]);
  }

  Bytes encode() {
    return CanonicalJson.encode(
        Map.of(
            "id", AttributeValue.s(id),
            "account", AttributeValue.s(account),
            "name", AttributeValue.s(name)));
  }

  static SwapSubject decode(Bytes payload) {
    Map<String, AttributeValue> item = CanonicalJson.decodeItem(payload);
    return new SwapSubject(text(item, "id"), text(item, "account"), text(item, "name"));
  }

  private static String text(Map<String, AttributeValue> item, String name) {
    return ((AttributeValue.S) item.get(name)).value();
  }
}
