package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableHistory;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.format.table.Throughput.Units;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.NewIndex;
import io.stillpoint.protocol.model.UpdateTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Validates an UpdateTable request against a table's current state and computes the new definition.
 * The new values are stored immediately, and the status is UPDATING until the due time.
 *
 * <p>Error texts come from the DynamoDB responses recorded in dynalite's tests, where available.
 * The others are Stillpoint's own.
 */
final class TableUpdate {
  private static final int MAX_GLOBAL_INDEXES = 20;

  private final TableInfo table;
  private final UpdateTable request;
  private final String billingMode;
  private final List<IndexDefinition> indexes;
  private int nextSpace;

  private TableUpdate(TableInfo table, UpdateTable request) {
    this.table = table;
    this.request = request;
    this.billingMode =
        request.billingMode() == null
            ? table.definition().billingMode()
            : request.billingMode().name();
    this.indexes = new ArrayList<>(table.definition().indexes());
    this.nextSpace = table.definition().nextSpace();
  }

  /**
   * Returns the updated definition.
   *
   * @param due when the table becomes ACTIVE again
   * @throws ServiceException if DynamoDB would reject the request
   */
  static TableDefinition apply(TableInfo table, UpdateTable request, Instant due) {
    return new TableUpdate(table, request).next(due);
  }

  private TableDefinition next(Instant due) {
    checkState();
    Throughput throughput = throughput();
    for (UpdateTable.IndexUpdate update : request.indexUpdates()) {
      switch (update) {
        case UpdateTable.Create create -> create(create.index());
        case UpdateTable.Change change -> change(change);
        case UpdateTable.Delete delete -> delete(delete);
      }
    }
    switchBilling();
    TableDefinition current = table.definition();
    TableDefinition next =
        current
            .withSettings(
                billingMode,
                throughput,
                request.tableClass() == null ? current.tableClass() : request.tableClass().name(),
                request.deletionProtection() == null
                    ? current.deletionProtection()
                    : request.deletionProtection())
            .withIndexes(indexes, nextSpace);
    return request.isImmediate()
        ? next
        : next.withStatus(TableStatus.UPDATING, due).with(TableHistory.BEFORE_UPDATE, current);
  }

  private void checkState() {
    switch (table.status()) {
      case CREATING -> throw TableErrors.inUse(table.name(), "created");
      case UPDATING -> {
        // DynamoDB reports the state of the indexes ahead of the table's.
        request.indexUpdates().forEach(this::requireIndexAvailable);
        if (!request.isImmediate() || request.throughput().onDemand().isSet()) {
          throw TableErrors.inUse(table.name(), "updated");
        }
      }
      case DELETING -> throw TableErrors.inUse(table.name(), "deleted");
      case ACTIVE -> request.indexUpdates().forEach(this::requireNoConflictWithBuild);
    }
  }

  private void requireIndexAvailable(UpdateTable.IndexUpdate update) {
    if (!(update instanceof UpdateTable.Change)) {
      requireNoOtherIndexChange(update.indexName());
    }
    requireNoConflictWithBuild(update);
  }

  /** An index that is being created can only be deleted, and only once its backfill has begun. */
  private void requireNoConflictWithBuild(UpdateTable.IndexUpdate update) {
    IndexDefinition index = table.definition().index(update.indexName()).orElse(null);
    if (index == null || index.status() != IndexStatus.CREATING) {
      return;
    }
    switch (update) {
      case UpdateTable.Create _, UpdateTable.Change _ ->
          throw TableErrors.indexBeingCreated(table.name(), index.name());
      case UpdateTable.Delete _ -> {
        if (index.isAllocating()) {
          throw TableErrors.indexBeingAllocated(table.name(), index.name());
        }
      }
    }
  }

  private boolean isPayPerRequest() {
    return billingMode.equals(TableDefinition.PAY_PER_REQUEST);
  }

  private boolean switchesBilling() {
    return !billingMode.equals(table.definition().billingMode());
  }

  private Throughput throughput() {
    Throughput current = table.definition().throughput();
    Units requested = request.throughput().provisioned();
    if (isPayPerRequest() && requested.isSet()) {
      throw ServiceException.invalidParameter(
          "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified when"
              + " BillingMode is PAY_PER_REQUEST");
    }
    requireThroughputChange("the table", "the table", current.provisioned(), requested);
    return ThroughputRules.apply("table", current, request.throughput(), billingMode);
  }

  private static void requireThroughputChange(
      String subject, String shortSubject, Units current, Units requested) {
    if (requested.isSet() && requested.equals(current)) {
      throw ServiceException.validation(
          "The provisioned throughput for "
              + subject
              + " will not change. The requested value equals the current value. Current"
              + " ReadCapacityUnits provisioned for "
              + shortSubject
              + ": "
              + current.read()
              + ". Requested ReadCapacityUnits: "
              + requested.read()
              + ". Current WriteCapacityUnits provisioned for "
              + shortSubject
              + ": "
              + current.write()
              + ". Requested WriteCapacityUnits: "
              + requested.write()
              + ". Refer to the Amazon DynamoDB Developer Guide for current limits and how to"
              + " request higher limits.");
    }
  }

  /**
   * Requires each key attribute to have the same type in the table and all indexes. Attribute
   * definitions that the new index does not use are ignored.
   */
  private void checkTypes(NewIndex index) {
    List<KeyAttribute> known = new ArrayList<>(table.definition().key().attributes());
    indexes.forEach(other -> known.addAll(other.attributes()));
    for (KeyAttribute given : index.attributes()) {
      for (KeyAttribute attribute : known) {
        if (given.name().equals(attribute.name()) && given.type() != attribute.type()) {
          throw ServiceException.invalidParameter(
              "Attribute "
                  + attribute.name()
                  + " is defined as "
                  + attribute.type()
                  + " already and cannot be redefined as "
                  + given.type());
        }
      }
    }
  }

  private void create(NewIndex index) {
    checkTypes(index);
    if (indexes.stream().anyMatch(other -> other.name().equals(index.name()))) {
      throw ServiceException.validation("Attempting to create an index which already exists");
    }
    requireNoOtherIndexChange(index.name());
    long globals =
        indexes.stream().filter(other -> other.kind() == IndexDefinition.Kind.GLOBAL).count();
    if (index.vector() == null && globals >= MAX_GLOBAL_INDEXES) {
      throw new ServiceException(
          ErrorType.LIMIT_EXCEEDED,
          "Subscriber limit exceeded: Number of global secondary indexes exceeds per-table limit of "
              + MAX_GLOBAL_INDEXES);
    }
    boolean hasThroughput = index.throughput().provisioned().isSet();
    if (isPayPerRequest() && hasThroughput) {
      throw ServiceException.invalidParameter(
          "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified for index: "
              + index.name()
              + " when BillingMode is PAY_PER_REQUEST");
    }
    if (index.vector() == null && !isPayPerRequest() && !hasThroughput) {
      throw ServiceException.invalidParameter(
          "Both ReadCapacityUnits and WriteCapacityUnits must be specified for index: "
              + index.name());
    }
    indexes.add(define(index, nextSpace++, billingMode));
  }

  /** Returns the definition of a new index, with the status CREATING and no backfill started. */
  static IndexDefinition define(NewIndex index, int space, String billingMode) {
    return new IndexDefinition(
        index.name(),
        index.kind(),
        space,
        index.key(),
        index.projection(),
        IndexStatus.CREATING,
        false,
        ThroughputRules.apply("index " + index.name(), null, index.throughput(), billingMode),
        index.vector());
  }

  private void change(UpdateTable.Change change) {
    IndexDefinition index = index(change.indexName(), IndexDefinition.Kind.GLOBAL, "update");
    Units requested = change.throughput().provisioned();
    if (isPayPerRequest() && (requested.isSet() || change.throughput().equals(Throughput.NONE))) {
      throw ServiceException.invalidParameter(
          "The only Updates for index: "
              + index.name()
              + " when TableThroughputMode is PAY_PER_REQUEST can be to OnDemandThroughput,"
              + " WarmThroughput");
    }
    requireThroughputChange(
        "the index " + index.name(), "the index", index.throughput().provisioned(), requested);
    Throughput merged =
        ThroughputRules.apply(
            "index " + index.name(), index.throughput(), change.throughput(), billingMode);
    replace(index, index.with(merged).with(IndexStatus.UPDATING, false));
  }

  private void delete(UpdateTable.Delete delete) {
    IndexDefinition index = index(delete.indexName(), delete.kind(), "delete");
    requireNoOtherIndexChange(index.name());
    replace(index, index.with(IndexStatus.DELETING, false));
  }

  /**
   * Allows one index creation or deletion at a time. An index may be deleted during its creation.
   */
  private void requireNoOtherIndexChange(String except) {
    for (IndexDefinition index : indexes) {
      boolean inProgress =
          index.status() == IndexStatus.CREATING || index.status() == IndexStatus.DELETING;
      if (inProgress && !index.name().equals(except)) {
        throw new ServiceException(
            ErrorType.LIMIT_EXCEEDED,
            "Subscriber limit exceeded: Only 1 online index can be created or deleted"
                + " simultaneously per table");
      }
    }
  }

  private IndexDefinition index(String name, IndexDefinition.Kind kind, String action) {
    IndexDefinition index = table.definition().index(name).orElse(null);
    if (index != null && index.kind() == kind) {
      return index;
    } else if (index != null
        && index.kind() == IndexDefinition.Kind.LOCAL
        && kind != IndexDefinition.Kind.VECTOR) {
      throw ServiceException.validation(
          "Cannot " + action + " an index that is not a GlobalSecondaryIndex: " + name);
    }
    throw new ServiceException(
        ErrorType.RESOURCE_NOT_FOUND,
        "Requested resource not found: Index " + name + " for table " + table.name());
  }

  private void replace(IndexDefinition old, IndexDefinition updated) {
    indexes.set(indexes.indexOf(old), updated);
  }

  /** Applies a change of billing mode to the indexes. */
  private void switchBilling() {
    if (!switchesBilling()) {
      return;
    }
    if (isPayPerRequest()) {
      indexes.replaceAll(index ->
          index.with(ThroughputRules.merge(index.throughput(), Throughput.NONE, billingMode)));
      return;
    }

    List<String> missing =
        indexes.stream()
            .filter(index -> index.kind() == IndexDefinition.Kind.GLOBAL)
            .filter(IndexDefinition::isMaintained)
            .filter(index -> !index.throughput().provisioned().isSet())
            .map(IndexDefinition::name)
            .toList();
    if (!missing.isEmpty()) {
      throw ServiceException.invalidParameter(
          "ProvisionedThroughput must be specified for index: " + String.join(",", missing));
    }
  }
}
