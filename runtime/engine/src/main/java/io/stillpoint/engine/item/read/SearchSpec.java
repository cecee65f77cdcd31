package io.stillpoint.engine.item.read;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.engine.catalog.index.IndexKeys;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.expression.SearchCondition;
import io.stillpoint.protocol.model.TableRef;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a vector search.
 *
 * @param vector the result of {@link VectorEntry#encode}
 * @param limit maximum number of results, at least 1
 * @param condition null to search all entries
 * @param projection null for all projected attributes except the vector
 * @param billed whether to compute {@link SearchResult#billedBytes}, which decodes entries
 */
public record SearchSpec(
    TableRef table,
    String indexName,
    Bytes vector,
    int limit,
    @Nullable SearchCondition condition,
    @Nullable Projection projection,
    boolean billed) {

  /**
   * Returns the vector index to search.
   *
   * @throws ServiceException VALIDATION if it is missing or incomplete, or has other dimensions
   */
  IndexDefinition indexIn(TableDefinition definition) {
    IndexDefinition index = definition.index(indexName).orElse(null);
    if (index != null && index.vector() != null && index.backfilling()) {
      throw ServiceException.validation("Cannot search backfilling vector index: " + indexName);
    }
    if (index == null || index.vector() == null || index.status() != IndexStatus.ACTIVE) {
      throw ServiceException.validation(
          "The table does not have the specified index: " + indexName);
    }
    int dimensions = vector.length() / Float.BYTES;
    if (dimensions != index.vector().dimensions()) {
      throw ServiceException.validation(
          "Input search vector dimension %s does not match vector index dimension %s"
              .formatted(dimensions, index.vector().dimensions()));
    }
    return index;
  }

  /**
   * Returns the entries to compare: those of one HASH value, or all if the index has no key.
   *
   * @throws ServiceException VALIDATION if the condition does not fit the search schema
   */
  KeyRange rangeIn(IndexDefinition index) {
    for (String name : filterAttributes()) {
      if (index.attributes().stream().noneMatch(attribute -> attribute.name().equals(name))) {
        throw ServiceException.validation(
            "SearchConditionExpression must not contain any attributes that is not in SearchSchema. Invalid attribute: "
                + name);
      }
    }
    KeyRange range =
        index.key().equals(KeySchema.NONE) ? new KeyRange.OfSpace(null, null) : partitionIn(index);
    if (condition != null) {
      condition.checkRanges(index.attributes());
    }
    return range;
  }

  private KeyRange partitionIn(IndexDefinition index) {
    if (condition == null) {
      throw ServiceException.validation(
          "SearchConditionExpression must be provided when SearchSchema has a HASH key");
    }
    KeyAttribute hash = index.key().hash();
    AttributeValue value = condition.valueOf(hash.name());
    if (!IndexKeys.hasValidKey(index, Map.of(hash.name(), value))) {
      throw ServiceException.invalidParameter(
          "The SearchConditionExpression must compare the HASH key "
              + hash.name()
              + " with a non-empty value of type "
              + hash.type()
              + " and at most 2048 bytes");
    }
    return new KeyRange.OfPartition(KeyCodec.encode(value), SortRange.ALL, false);
  }

  private Set<String> filterAttributes() {
    return condition == null ? Set.of() : condition.attributes();
  }
}
