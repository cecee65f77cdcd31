package io.stillpoint.engine.item.read;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.StoredItem;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The table or index that a query or scan reads.
 *
 * @param index null for the table itself
 */
record ReadSource(TableHandle table, @Nullable IndexDefinition index) {

  /**
   * Resolves an index name.
   *
   * @param indexName null for the table itself
   * @param operation Query or Scan, for messages
   * @throws ServiceException VALIDATION if the index does not exist, is a vector index, is
   *     backfilling, or does not support consistent reads
   */
  static ReadSource of(
      TableHandle table, @Nullable String indexName, boolean consistent, String operation) {
    return new ReadSource(
        table,
        indexName == null
            ? null
            : readableIndex(table.definition(), indexName, consistent, operation));
  }

  static IndexDefinition readableIndex(
      TableDefinition table, String indexName, boolean consistent, String operation) {
    IndexDefinition index =
        table.index(indexName).filter(IndexDefinition::isMaintained).orElse(null);
    if (index == null || index.isAllocating()) {
      throw ServiceException.validation(
          "The table does not have the specified index: " + indexName);
    }
    if (index.vector() != null) {
      throw ServiceException.validation(operation + " operation not supported on this index type.");
    }
    if (consistent && index.kind() == IndexDefinition.Kind.GLOBAL) {
      throw ServiceException.validation(
          "Consistent reads are not supported on global secondary indexes");
    }
    if (index.backfilling()) {
      throw ServiceException.validation(
          "Cannot read from backfilling global secondary index: " + indexName);
    }
    return index;
  }

  boolean isIndex() {
    return index != null;
  }

  boolean hasSingleItemPartitions() {
    return index == null && !key().hasRange();
  }

  boolean isGlobal() {
    return index != null && index.kind() == IndexDefinition.Kind.GLOBAL;
  }

  int space() {
    return index == null ? Spaces.ITEMS : index.space();
  }

  /** Returns the key schema that key conditions refer to. */
  KeySchema key() {
    return index == null ? table.definition().key() : index.key();
  }

  /** Returns the names of the table's and the index's key attributes. */
  Set<String> keyNames() {
    Set<String> names = new LinkedHashSet<>();
    table.definition().key().attributes().forEach(attribute -> names.add(attribute.name()));
    key().attributes().forEach(attribute -> names.add(attribute.name()));
    return names;
  }

  /** Returns which attributes a source that is known to be an index stores. */
  IndexCoverage coverage() {
    return new IndexCoverage(table.definition(), requireIndex());
  }

  /** Returns the attributes stored in an entry of this table or index, without parsing them. */
  StoredItem item(Entry entry) {
    Bytes value = entry.value();
    return index == null
        ? StoredItem.of(entry)
        : StoredItem.of(EntryHeader.read(value).size(), IndexEntry.read(value).json());
  }

  boolean projectsAll() {
    return index == null || index.projection().type() == Projection.Type.ALL;
  }

  /** Returns the attributes of {@link #key}, partition key first. */
  List<KeyAttribute> keyAttributes() {
    return key().attributes();
  }

  /** Returns the index of a source that is known to be one. */
  IndexDefinition requireIndex() {
    return Objects.requireNonNull(index, "index");
  }
}
