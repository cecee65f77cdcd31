package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.changelog.stream.StreamReader;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TableTags;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ListTagsOfResource;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.model.TagChange;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the tag operations (DDB-6). The tags of a table and of its streams are part of its
 * definition. Follows the conventions of {@link TableOperations}.
 */
public record TagOperations(TableOperations tables) {

  /** Lists all tags of a table or stream in key order. */
  public Bytes list(ListTagsOfResource request, CallContext context) {
    StreamRef stream = request.stream();
    Supplier<TableInfo> owner =
        () ->
            stream == null
                ? tables.find(request.table(), context)
                : tables.streams().find(stream, context);
    Map<String, String> tags =
        onResource(
            request.table(), stream, () -> tags(owner.get().definition(), stream, tables.now()));
    JsonWriter out = new JsonWriter().object().name("Tags").array();
    tags.forEach(
        (key, value) -> out.object().member("Key", key).member("Value", value).endObject());
    return out.endArray().endObject().toBytes();
  }

  /** Adds or removes tags atomically. The table's status does not change. */
  public Bytes change(TagChange request, CallContext context) {
    onResource(request.table(), request.stream(), () -> tables.alter(request, context));
    // DynamoDB sends no body for an operation without an output shape.
    return Bytes.EMPTY;
  }

  static TableDefinition apply(TableInfo table, TagChange request, Instant now) {
    if (table.status() == TableStatus.DELETING) {
      throw TableErrors.inUse(table.name(), "deleted");
    }
    if (table.status() == TableStatus.CREATING) {
      throw TableErrors.inUse(table.name(), "created");
    }
    TableDefinition definition = table.definition();
    Map<String, String> tags = new HashMap<>(tags(definition, request.stream(), now));
    request.removed().forEach(tags::remove);
    tags.putAll(request.added());
    if (request.stream() == null) {
      return withTags(definition, tags);
    }
    StreamDefinition stream =
        StreamReader.find(definition, request.stream(), now).withTags(withinLimits(tags));
    return definition.with(
        ChangeLogSettings.SETTING, ChangeLogSettings.of(definition).with(stream));
  }

  /** Replaces a definition's tags after checking the limits per table. */
  static TableDefinition withTags(TableDefinition table, Map<String, String> tags) {
    return table.with(TableTags.SETTING, tags.isEmpty() ? null : withinLimits(tags));
  }

  private static TableTags withinLimits(Map<String, String> tags) {
    TagChange.checkLimits(tags);
    return new TableTags(tags);
  }

  private static Map<String, String> tags(
      TableDefinition table, @Nullable StreamRef stream, Instant now) {
    return stream == null
        ? table.setting(TableTags.SETTING).orElse(TableTags.NONE).values()
        : StreamReader.find(table, stream, now).tags().values();
  }

  /** Runs an action and reports a missing table or stream by its ARN. */
  private static <T> T onResource(TableRef table, @Nullable StreamRef stream, Supplier<T> action) {
    try {
      return action.get();
    } catch (ServiceException e) {
      if (e.type() != ErrorType.RESOURCE_NOT_FOUND) {
        throw e;
      }
      throw new ServiceException(
          e.type(),
          "Requested resource not found: ResourceArn: "
              + (stream == null ? table.requested() : stream.arn())
              + " not found");
    }
  }
}
