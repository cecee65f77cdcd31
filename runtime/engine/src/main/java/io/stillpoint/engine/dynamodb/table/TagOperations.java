package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.format.item.Strings;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TableTags;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ListTagsOfResource;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.model.TagChange;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Implements the tag operations (DDB-6). Tags are part of the table definition. Follows the
 * conventions of {@link TableOperations}.
 */
public record TagOperations(TableOperations tables) {
  /** The limits per table (Developer Guide, "Tagging restrictions in DynamoDB"). */
  private static final int MAX_TAGS = 50;

  private static final int MAX_BYTES = 10 * 1024;

  /** Lists all of a table's tags in key order. */
  public Bytes list(String account, ListTagsOfResource request, Deadline deadline) {
    TableInfo table =
        onResource(request.table(), () -> tables.find(account, request.table(), deadline));
    JsonWriter out = new JsonWriter().object().name("Tags").array();
    tags(table)
        .forEach(
            (key, value) -> out.object().member("Key", key).member("Value", value).endObject());
    return out.endArray().endObject().toBytes();
  }

  /** Adds or removes tags atomically. The table's status does not change. */
  public Bytes change(String account, TagChange request, Deadline deadline) {
    onResource(request.table(), () -> tables.alter(account, request, deadline));
    return Bytes.utf8("{}");
  }

  static TableDefinition apply(TableInfo table, TagChange request) {
    if (table.status() == TableStatus.DELETING) {
      throw TableErrors.inUse(table.name(), "deleted");
    }
    if (table.status() == TableStatus.CREATING) {
      throw TableErrors.inUse(table.name(), "created");
    }
    Map<String, String> tags = new HashMap<>(tags(table));
    request.removed().forEach(tags::remove);
    tags.putAll(request.added());
    return withTags(table.definition(), tags);
  }

  /** Replaces a definition's tags after checking the limits per table. */
  static TableDefinition withTags(TableDefinition table, Map<String, String> tags) {
    if (tags.size() > MAX_TAGS) {
      throw ServiceException.validation(
          "Number of Tags exceed the current limit for the provided ResourceArn");
    }
    int bytes =
        tags.entrySet().stream()
            .mapToInt(tag -> Strings.utf8Length(tag.getKey() + tag.getValue()))
            .sum();
    if (bytes > MAX_BYTES) {
      throw ServiceException.validation(
          "Tag set size " + bytes + " bytes is above max size limit of " + MAX_BYTES + " bytes");
    }
    return table.with(TableTags.SETTING, tags.isEmpty() ? null : new TableTags(tags));
  }

  private static Map<String, String> tags(TableInfo table) {
    return table.definition().setting(TableTags.SETTING).map(TableTags::values).orElse(Map.of());
  }

  /** Runs an action and reports a missing table by its ARN. */
  private static TableInfo onResource(TableRef table, Supplier<TableInfo> action) {
    try {
      return action.get();
    } catch (ServiceException e) {
      if (e.type() != ErrorType.RESOURCE_NOT_FOUND) {
        throw e;
      }
      throw new ServiceException(
          e.type(),
          "Requested resource not found: ResourceArn: " + table.requested() + " not found");
    }
  }
}
