package io.stillpoint.triggers;

import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TABLE_ID;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.triggers.admin.Triggers.Definition;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The part of a trigger that never changes: the payload of its job.
 *
 * @param region that of the stream's ARN
 * @param label the StreamLabel
 * @param start the first place in every shard
 */
record Trigger(
    String id,
    Definition definition,
    TableId table,
    String region,
    String label,
    int shards,
    Bookmark start) {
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
              fields.required("retries", INT, Definition::retries));

  static final RecordCodec<Trigger> CODEC =
      RecordCodec.json(
          KIND,
          fields ->
              new Trigger(
                  fields.required("id", TEXT, Trigger::id),
                  fields.inline(DEFINITION, Trigger::definition),
                  fields.required("tableId", TABLE_ID, Trigger::table),
                  fields.required("region", TEXT, Trigger::region),
                  fields.required("label", TEXT, Trigger::label),
                  fields.required("shards", INT, Trigger::shards),
                  fields.required("start", objectOf(ShardState.BOOKMARK), Trigger::start)));

  static Trigger of(Job job) {
    return CODEC.decode(job.payload());
  }

  /** Returns what is signed for a job. */
  static SensitiveRecord sensitive(String id, Bytes payload) {
    return new SensitiveRecord(KIND + "/" + id, payload.utf8());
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
        ? Collections.nCopies(shards, ShardState.startingAt(start))
        : ShardState.CHECKPOINT.decode(checkpoint);
  }
}
