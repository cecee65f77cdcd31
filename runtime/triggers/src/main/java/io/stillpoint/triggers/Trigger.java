package io.stillpoint.triggers;

import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TABLE_ID;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.signed.DeploymentRecord;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.triggers.admin.Triggers.Definition;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The part of a trigger that never changes: its entry in the deployment record.
 *
 * @param region that of the stream's ARN
 * @param label the StreamLabel
 * @param start the first place in every shard
 * @param timeline that of the table's instance at the start; empty for an instance in memory
 */
record Trigger(
    String id,
    Definition definition,
    TableId table,
    String region,
    String label,
    int shards,
    Bookmark start,
    Optional<String> timeline) {
  static final String KIND = "trigger";

  private static final Layout<Definition> DEFINITION =
      fields ->
          new Definition(
              fields.required("account", TEXT, Definition::account),
              fields.required("table", TEXT, Definition::table),
              fields.required("url", TEXT, Definition::url),
              fields.required("secret", TEXT, Definition::secret),
              fields.required("batchSize", INT, Definition::batchSize),
              Duration.ofMillis(
                  fields.required("timeoutMillis", LONG, each -> each.timeout().toMillis())),
              fields.required("deadLetterTable", TEXT, Definition::deadLetterTable),
              fields.required("retries", INT, Definition::retries),
              fields.required("filters", listOf(TEXT), Definition::filters),
              Duration.ofMillis(
                  fields.required(
                      "batchingWindowMillis", LONG, each -> each.batchingWindow().toMillis())),
              Optional.ofNullable(
                  fields.optional("concurrency", INT, each -> each.concurrency().orElse(null))));

  static final Layout<Trigger> LAYOUT =
      fields ->
          new Trigger(
              fields.required("id", TEXT, Trigger::id),
              fields.inline(DEFINITION, Trigger::definition),
              fields.required("tableId", TABLE_ID, Trigger::table),
              fields.required("region", TEXT, Trigger::region),
              fields.required("label", TEXT, Trigger::label),
              fields.required("shards", INT, Trigger::shards),
              fields.required("start", objectOf(Trail.BOOKMARK), Trigger::start),
              fields.optionalText("timeline", Trigger::timeline));

  static final RecordCodec<Trigger> CODEC = RecordCodec.json(KIND, LAYOUT);

  static Optional<Trigger> find(DeploymentRecord record, String id) {
    return Optional.ofNullable(record.triggers().get(id)).map(Bytes::utf8).map(CODEC::decode);
  }

  /** Returns a record's triggers, ordered by ID. */
  static List<Trigger> allOf(DeploymentRecord record) {
    return record.triggers().keySet().stream()
        .sorted()
        .flatMap(id -> find(record, id).stream())
        .toList();
  }

  StreamRef stream() {
    return new StreamRef(
        TableRef.of(
            "arn:aws:dynamodb:"
                + region
                + ":"
                + definition.account()
                + ":table/"
                + definition.table()),
        label);
  }

  /** Decodes a checkpoint, which is empty at first. */
  List<ShardState> shardsAt(Bytes checkpoint) {
    return checkpoint.isEmpty()
        ? Collections.nCopies(shards, ShardState.startingAt(start, timeline))
        : ShardState.CHECKPOINT.decode(checkpoint);
  }
}
