package io.stillpoint.migration;

import static io.stillpoint.migration.SourceTable.child;
import static io.stillpoint.migration.SourceTable.list;
import static io.stillpoint.migration.SourceTable.number;
import static io.stillpoint.migration.SourceTable.text;

import io.stillpoint.backup.request.TableSchema;
import io.stillpoint.engine.dynamodb.TableApi;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableMigration;
import io.stillpoint.format.table.TablePath;
import io.stillpoint.format.table.TableTags;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.RestoreTarget;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Translates the source's settings to a definition, and names those that it has to leave out. */
final class SourceSettings {
  private static final String READ_TTL = "DescribeTimeToLive";
  private static final String READ_TAGS = "ListTagsOfResource";

  private static final Set<String> INDEX_LISTS =
      Set.of("LocalSecondaryIndexes", "GlobalSecondaryIndexes", "VectorIndexes");

  /** What DynamoDB keeps unless a period is set. */
  private static final int DEFAULT_RECOVERY_DAYS = 35;

  final JsonFields description;
  final List<String> notes = new ArrayList<>();

  /** The table as it should be once it is writable. */
  final TableDefinition definition;

  private final SourceTable source;

  /** The optional operations that have failed, so that their settings are unknown. */
  private final Set<String> failed = new HashSet<>();

  /** Reads the source. Throws {@code ServiceException} if Stillpoint cannot create such a table. */
  SourceSettings(SourceTable source, TableApi tables, String account, String name, Instant now) {
    this.source = source;
    description = source.describe();
    Map<String, Json> members = supportedMembers();
    members.put("Tags", readTags());
    TableDefinition table;
    try {
      table = define(tables, members, account, name, now);
    } catch (ServiceException e) {
      // This server may refuse the source's encryption. Any other refusal recurs without it.
      members.remove("SSEDescription");
      table = define(tables, members, account, name, now);
      notes.add("Encryption is not carried over. " + e.getMessage());
    }
    // TTL keeps its expiry times in a space of their own, so the next free space is the one after.
    int expirySpace = table.nextSpace();
    definition =
        table
            .withIndexes(table.indexes(), expirySpace + 1)
            .with(TimeToLive.SETTING, readTimeToLive(expirySpace))
            .with(ChangeLogSettings.SETTING, readRecovery(ChangeLogSettings.of(table), now));
    noteAttachments();
  }

  /** Turns the members of a description into a definition, by the rules of CreateTable. */
  private static TableDefinition define(
      TableApi tables, Map<String, Json> members, String account, String name, Instant now) {
    // A restore does the same with a backup's description, so its request class does the work.
    RestoreTarget target = RestoreTarget.named(name);
    CreateTable request = target.toCreateTable(TableSchema.ofDefinition(new Json.Obj(members)));
    return tables.define(account, request, now);
  }

  /**
   * Returns the members of the description that a table here can have, and notes the others.
   * Indexes are never left out: an unsupported one must refuse the migration.
   */
  private Map<String, Json> supportedMembers() {
    Map<String, Json> supported = new LinkedHashMap<>();
    for (Map.Entry<String, Json> member : description.object().members().entrySet()) {
      boolean emptyList = member.getValue().equals(new Json.Arr(List.of()));
      if (INDEX_LISTS.contains(member.getKey()) || isSupported(member)) {
        supported.put(member.getKey(), member.getValue());
      } else if (!emptyList) {
        notes.add(member.getKey() + " is not carried over.");
      }
    }
    return supported;
  }

  /**
   * Asks the schema's parser, which rejects the members that it does not know, or that belong to
   * the other billing mode.
   */
  private boolean isSupported(Map.Entry<String, Json> member) {
    Map<String, Json> members = new LinkedHashMap<>(description.object().members());
    members.keySet().retainAll(List.of(member.getKey(), "BillingModeSummary"));
    try {
      TableSchema.ofDefinition(new Json.Obj(members));
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private @Nullable TimeToLive readTimeToLive(int space) {
    JsonFields ttl = child(readTable(READ_TTL), "TimeToLiveDescription");
    return Set.of("ENABLING", "ENABLED").contains(text(ttl, "TimeToLiveStatus"))
        ? new TimeToLive(ttl.text("AttributeName"), space, false)
        : null;
  }

  private Json readTags() {
    List<Json> tags = new ArrayList<>();
    String next = "";
    do {
      JsonFields page = readResource(READ_TAGS, next.isEmpty() ? null : next);
      for (JsonFields tag : list(page, "Tags")) {
        if (tag.text("Key").startsWith("aws:")) {
          notes.add("The tag " + tag.text("Key") + " is reserved for AWS and not carried over.");
        } else {
          tags.add(tag.object());
        }
      }
      next = text(page, "NextToken");
    } while (!next.isEmpty());
    return new Json.Arr(tags);
  }

  private ChangeLogSettings readRecovery(ChangeLogSettings log, Instant now) {
    JsonFields backups = readTable("DescribeContinuousBackups");
    JsonFields recovery =
        child(child(backups, "ContinuousBackupsDescription"), "PointInTimeRecoveryDescription");
    int days = (int) number(recovery, "RecoveryPeriodInDays");
    return text(recovery, "PointInTimeRecoveryStatus").equals("ENABLED")
        ? log.withRecovery(days == 0 ? DEFAULT_RECOVERY_DAYS : days, now)
        : log;
  }

  private void noteAttachments() {
    JsonFields policy = readResource("GetResourcePolicy", null);
    if (!text(policy, "Policy").isEmpty()) {
      notes.add("The resource policy is not carried over. Grant access with key:create.");
    }
    JsonFields kinesis = readTable("DescribeKinesisStreamingDestination");
    for (JsonFields each : list(kinesis, "KinesisDataStreamDestinations")) {
      notes.add("The Kinesis destination " + text(each, "StreamArn") + " is not carried over.");
    }
  }

  private JsonFields readTable(String operation) {
    return readOptional(operation, out -> out.member("TableName", source.migration().table()));
  }

  private JsonFields readResource(String operation, @Nullable String token) {
    String arn = text(description, "TableArn");
    return readOptional(
        operation, out -> out.member("ResourceArn", arn).member("NextToken", token));
  }

  /**
   * Returns an empty object if the source lacks a feature, or answers with an error. The items
   * matter more than a setting, which the operator can make by hand.
   */
  private JsonFields readOptional(String operation, Consumer<JsonWriter> members) {
    try {
      return source.call(operation, members);
    } catch (SourceException e) {
      if (e.is(SourceException.NO_ANSWER)) {
        throw e;
      }
      failed.add(operation);
      // Emulators refuse an operation that they lack with the first or the last of these.
      boolean absent =
          e.is("UnknownOperationException")
              || e.is("PolicyNotFoundException")
              || e.is("ValidationException");
      if (!absent) {
        notes.add("A setting cannot be read and is not carried over. " + e.getMessage());
      }
      return new JsonFields(new Json.Obj(Map.of()));
    }
  }

  /** Returns the read-only copy. Its loads bypass the change log, so it cannot have one yet. */
  TableDefinition toCopy() {
    return TablePath.MIGRATION
        .begin(definition, definition)
        .with(TableMigration.SETTING, source.migration());
  }

  /**
   * Gives a copy the source's current settings, and notes what has changed beyond those. The copy
   * keeps its TTL and tags if the source's cannot be read.
   */
  TableDefinition toWritable(TableDefinition copy, Instant now) {
    noteChangedIndexes(copy);
    TableDefinition table = TablePath.MIGRATION.finish(definition, copy, now);
    if (!failed.contains(READ_TTL) && !ttlAttribute(copy).equals(ttlAttribute(definition))) {
      notes.add("TTL is disabled, because the source's setting has changed. Use UpdateTimeToLive.");
      table = table.with(TimeToLive.SETTING, null);
    }
    if (failed.contains(READ_TAGS)) {
      table = table.with(TableTags.SETTING, copy.setting(TableTags.SETTING).orElse(null));
    }
    return table.with(TableMigration.SETTING, null);
  }

  private void noteChangedIndexes(TableDefinition copy) {
    for (IndexDefinition index : definition.indexes()) {
      IndexDefinition own = copy.index(index.name()).orElse(null);
      String subject = "The source's index " + index.name();
      if (own == null) {
        notes.add(subject + " is newer than the copy. Create it with UpdateTable.");
      } else if (!own.key().equals(index.key()) || !own.projection().equals(index.projection())) {
        notes.add(subject + " differs from the copy's. Delete and create it with UpdateTable.");
      }
    }
  }

  private static Optional<String> ttlAttribute(TableDefinition table) {
    return table.setting(TimeToLive.SETTING).map(TimeToLive::attribute);
  }
}
