package io.stillpoint.triggers;

import io.stillpoint.engine.dynamodb.LocalClient;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Role;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.triggers.admin.Triggers.Definition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Writes failed events to dead-letter tables. Methods block, and fail as {@link LocalClient} does.
 */
record DeadLetters(RequestHandler handler) {
  /** The only key attribute of a dead-letter table. */
  static final KeyAttribute KEY = new KeyAttribute("id", AttributeValue.Type.S);

  /** A record with two images can be larger than an item. These characters take at most 300 KB. */
  private static final int PART_LENGTH = 100_000;

  /** Stores an event of one record. Idempotent. */
  void put(Trigger trigger, Event event, String reason, FunctionError error) {
    Definition definition = trigger.definition();
    LocalClient client =
        LocalClient.of(handler, definition.account(), Trigger.KIND, Role.READ_WRITE, "");
    String id = trigger.id() + "/" + event.records().get(0).sequenceNumber();
    List<String> parts = split(event.json().utf8());
    for (int part = 0; part < parts.size(); part++) {
      Map<String, AttributeValue> item =
          Map.of(
              KEY.name(),
              AttributeValue.s(part == 0 ? id : id + "/" + (part + 1)),
              "error",
              AttributeValue.s(reason),
              "errorType",
              AttributeValue.s(error.type()),
              "errorMessage",
              AttributeValue.s(error.message()),
              "event",
              AttributeValue.s(parts.get(part)),
              "parts",
              AttributeValue.n(parts.size()));
      client.send(
          "PutItem",
          LocalClient.request(definition.deadLetterTable())
              .name("Item")
              .value(item)
              .endObject()
              .toBytes());
    }
  }

  private static List<String> split(String text) {
    List<String> parts = new ArrayList<>();
    int start = 0;
    while (start < text.length()) {
      int end = Math.min(text.length(), start + PART_LENGTH);
      if (Character.isHighSurrogate(text.charAt(end - 1))) {
        end++;
      }
      parts.add(text.substring(start, end));
      start = end;
    }
    return parts;
  }
}
