package io.stillpoint.engine.catalog;

import static io.stillpoint.engine.codec.FieldType.EPOCH_MILLIS;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TABLE_DEFINITION;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.TableChange;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A durable record of a creation, deletion or slow update of a table in progress, with everything
 * needed to finish the operation after a crash (COORD-3).
 *
 * @param key the unique ID of this attempt; a retry gets a new key
 * @param definition the definition to store, or the last known definition of the table to delete
 * @param due the earliest time at which a deletion may complete (DROP-10); unused otherwise
 * @param update null unless the kind is UPDATE
 * @param timeline the home instance's timeline on which the intent began, if it had one
 */
public record TableIntent(
    String key,
    Kind kind,
    TableDefinition definition,
    String instance,
    Instant due,
    @Nullable Update update,
    @Nullable String timeline) {
  /** The DynamoDB operation that an intent represents. */
  public enum Kind {
    CREATE("CreateTable", TableStatus.CREATING, "created"),
    UPDATE("UpdateTable", TableStatus.UPDATING, "updated"),
    DELETE("DeleteTable", TableStatus.DELETING, "deleted");

    private final String operation;
    private final TableStatus status;
    private final String participle;

    Kind(String operation, TableStatus status, String participle) {
      this.operation = operation;
      this.status = status;
      this.participle = participle;
    }

    public String operation() {
      return operation;
    }

    /** Returns the state for {@link TableErrors#inUse}. */
    public String participle() {
      return participle;
    }
  }

  /**
   * The request behind an update.
   *
   * @param operation the name of the API operation, such as UpdateTimeToLive
   * @param revision the revision from which the intent's definition was derived
   */
  public record Update(String operation, Json.Obj request, long revision) {
    private static final FieldType<Json.Obj> REQUEST =
        TEXT.as(
            "a JSON object",
            json -> JsonFields.parse(Bytes.utf8(json)).object(),
            request ->
                new JsonWriter().object().members(request.members()).endObject().toBytes().utf8());

    private static final Layout<Update> LAYOUT =
        fields ->
            new Update(
                fields.required("operation", TEXT, Update::operation),
                fields.required("request", REQUEST, Update::request),
                fields.required("revision", LONG, Update::revision));
  }

  public TableIntent {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(definition, "definition");
    Objects.requireNonNull(instance, "instance");
    Objects.requireNonNull(due, "due");
  }

  /** Creates the intent of a creation or deletion, with a new key. */
  public static TableIntent create(
      Kind kind, TableDefinition definition, String instance, Instant due) {
    return new TableIntent(newKey(kind, definition), kind, definition, instance, due, null, null);
  }

  /** Creates the intent to give a table the definition that a request leads to. */
  public static TableIntent update(TableInfo table, TableDefinition next, TableChange change) {
    Update update = new Update(change.operation(), change.body(), table.revision());
    return new TableIntent(
        newKey(Kind.UPDATE, next),
        Kind.UPDATE,
        next,
        table.instance(),
        Instant.EPOCH,
        update,
        null);
  }

  public TableIntent onTimeline(@Nullable String current) {
    return new TableIntent(key, kind, definition, instance, due, update, current);
  }

  private static String newKey(Kind kind, TableDefinition definition) {
    return kind.operation() + "/" + definition.id() + "/" + UUID.randomUUID();
  }

  /** Returns the name of the API operation. */
  public String operation() {
    return update == null ? kind.operation() : update.operation();
  }

  /** Returns the registration that a creation adds. */
  public TableRegistration registration() {
    return new TableRegistration(definition.account(), definition.name(), table(), instance);
  }

  /** Describes the table as clients see it while this intent is active. */
  public TableInfo toInfo() {
    return new TableInfo(definition, kind.status, 0, instance);
  }

  public TableId table() {
    return definition.id();
  }

  /** Returns the scope of mutual exclusion: only one intent per table name can be active. */
  String scope() {
    return MetadataCollection.TABLE_INTENTS.name()
        + "/"
        + definition.account()
        + "/"
        + definition.name();
  }

  Bytes payload() {
    return codec(key, kind).encode(this);
  }

  /** Decodes a stored intent, or returns null if it is not a table intent. */
  static @Nullable TableIntent of(Intent intent) {
    for (Kind kind : Kind.values()) {
      if (kind.operation().equals(intent.kind())) {
        return codec(intent.key(), kind).decode(intent.payload());
      }
    }
    return null;
  }

  private static RecordCodec<TableIntent> codec(String key, Kind kind) {
    return RecordCodec.json(
        "table intent",
        fields ->
            new TableIntent(
                key,
                kind,
                fields.required("document", TABLE_DEFINITION, TableIntent::definition),
                fields.required("instance", TEXT, TableIntent::instance),
                fields.required("due", EPOCH_MILLIS, TableIntent::due),
                kind == Kind.UPDATE ? fields.inline(Update.LAYOUT, TableIntent::update) : null,
                fields.optional("timeline", TEXT, TableIntent::timeline)));
  }
}
