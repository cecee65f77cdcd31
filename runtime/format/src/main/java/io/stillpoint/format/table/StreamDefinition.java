package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes one stream of a table. Enabling streams again creates a new stream.
 *
 * @param id the creation time in epoch milliseconds, unique within the table
 * @param disabledAt when the stream was disabled, or null while it is enabled
 * @param shards the number of shards, which never changes because consumers' checkpoints depend on
 *     it
 * @param tags the stream's own tags
 * @param policy the stream's own resource policy, or null
 */
public record StreamDefinition(
    long id,
    ViewType viewType,
    @Nullable Instant disabledAt,
    int shards,
    TableTags tags,
    @Nullable AttachedPolicy policy) {

  /** How long records and disabled streams stay readable (Developer Guide, "DynamoDB Streams"). */
  public static final Duration RETENTION = Duration.ofHours(24);

  /** The images that a stream's records contain. The constant names are stored. */
  public enum ViewType {
    KEYS_ONLY,
    NEW_IMAGE,
    OLD_IMAGE,
    NEW_AND_OLD_IMAGES;

    public boolean hasOldImage() {
      return this == OLD_IMAGE || this == NEW_AND_OLD_IMAGES;
    }

    public boolean hasNewImage() {
      return this == NEW_IMAGE || this == NEW_AND_OLD_IMAGES;
    }
  }

  public boolean isEnabled() {
    return disabledAt == null;
  }

  /** Returns whether the stream is enabled or may still have records. */
  public boolean isReadable(Instant now) {
    return disabledAt == null || now.isBefore(disabledAt.plus(RETENTION));
  }

  /** Returns the number of the shard for the hash of a partition key. */
  public int shardOf(int hash) {
    return Math.floorMod(hash, shards);
  }

  /** Returns the StreamLabel, which is the last part of the stream's ARN. */
  public String label() {
    return DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS", Locale.ROOT)
        .withZone(ZoneOffset.UTC)
        .format(Instant.ofEpochMilli(id));
  }

  public StreamDefinition withTags(TableTags newTags) {
    return new StreamDefinition(id, viewType, disabledAt, shards, newTags, policy);
  }

  public StreamDefinition withPolicy(@Nullable AttachedPolicy newPolicy) {
    return new StreamDefinition(id, viewType, disabledAt, shards, tags, newPolicy);
  }

  AttributeValue encode() {
    Map<String, AttributeValue> fields =
        new HashMap<>(
            Map.of(
                "id",
                AttributeValue.n(id),
                "viewType",
                AttributeValue.s(viewType.name()),
                "disabledAt",
                AttributeValue.n(disabledAt == null ? 0 : disabledAt.toEpochMilli()),
                "shards",
                AttributeValue.n(shards),
                "tags",
                new AttributeValue.M(tags.encode())));
    if (policy != null) {
      fields.put("policy", new AttributeValue.M(policy.encode()));
    }
    return new AttributeValue.M(fields);
  }

  static StreamDefinition decode(DocumentFields fields) {
    long disabledAt = fields.number("disabledAt");
    return new StreamDefinition(
        fields.number("id"),
        ViewType.valueOf(fields.text("viewType")),
        disabledAt == 0 ? null : Instant.ofEpochMilli(disabledAt),
        Math.toIntExact(fields.number("shards")),
        TableTags.decode(fields.map("tags")),
        fields.has("policy") ? AttachedPolicy.decode(fields.map("policy")) : null);
  }
}
