package io.stillpoint.engine.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * A durable record of a CreateTable or DeleteTable in progress, with everything needed to finish
 * the operation after a crash (COORD-3).
 *
 * @param key the unique ID of this attempt; a retry gets a new key
 * @param definition the definition to create, or the last known definition of the table to delete
 * @param due the earliest time at which a deletion may complete (DROP-10); unused for a creation
 */
public record TableIntent(
    String key, Kind kind, TableDefinition definition, String instance, Instant due) {
  /** The DynamoDB operation that an intent represents. */
  public enum Kind {
    CREATE("CreateTable"),
    DELETE("DeleteTable");

    private final String operation;

    Kind(String operation) {
      this.operation = operation;
    }

    public String operation() {
      return operation;
    }
  }

  public TableIntent {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(definition, "definition");
    Objects.requireNonNull(instance, "instance");
    Objects.requireNonNull(due, "due");
  }

  /** Creates an intent with a new key. */
  public static TableIntent create(
      Kind kind, TableDefinition definition, String instance, Instant due) {
    String key = kind.operation() + "/" + definition.id() + "/" + UUID.randomUUID();
    return new TableIntent(key, kind, definition, instance, due);
  }

  public TableId table() {
    return definition.id();
  }

  /** Returns the scope of mutual exclusion: only one intent per table name can be active. */
  String scope() {
    return "table/" + definition.account() + "/" + definition.name();
  }

  Bytes payload() {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put("instance", AttributeValue.s(instance));
    item.put("due", AttributeValue.n(due.toEpochMilli()));
    item.put("document", AttributeValue.b(TableDocument.encode(definition)));
    return CanonicalJson.encode(item);
  }

  /** Decodes a stored intent, or returns null if it is not a table intent. */
  static TableIntent of(Intent intent) {
    for (Kind kind : Kind.values()) {
      if (kind.operation().equals(intent.kind())) {
        Map<String, AttributeValue> item = CanonicalJson.decodeItem(intent.payload());
        return new TableIntent(
            intent.key(),
            kind,
            TableDocument.decode(((AttributeValue.B) item.get("document")).value()),
            ((AttributeValue.S) item.get("instance")).value(),
            Instant.ofEpochMilli(((AttributeValue.N) item.get("due")).value().longValueExact()));
      }
    }
    return null;
  }
}
