package io.stillpoint.engine.metering;

import static java.util.Objects.requireNonNull;

import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits.Access;
import io.stillpoint.engine.dynamodb.capacity.WriteCapacity;
import io.stillpoint.engine.dynamodb.quota.Quotas;
import io.stillpoint.engine.dynamodb.usage.UsageTracker;
import io.stillpoint.engine.item.read.ItemPage;
import io.stillpoint.engine.item.read.ReadMeter;
import io.stillpoint.engine.item.write.ItemAction;
import io.stillpoint.engine.item.write.PutAction;
import io.stillpoint.engine.item.write.WriteMeter;
import io.stillpoint.engine.item.write.WriteResult;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ThrottledException;
import io.stillpoint.protocol.validation.KeyValidation;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts the executors' reads and writes to capacity units, takes these from the quotas, and
 * counts them as usage. Thread-safe.
 *
 * <p>The cost of a call is known only afterward. A call therefore first reserves the least that it
 * can cost, and is later charged the rest. Amounts are in halves of a capacity unit. A null index
 * stands for the table, whose capacity its local indexes share.
 */
public record CapacityMeter(Quotas quotas, UsageTracker usage) implements ReadMeter, WriteMeter {
  /** The half units that a read reserves: the cost of a small, eventually consistent one. */
  private static final long MIN_READ = 1;

  // Select the read or the write capacity.
  private static final boolean READ = false;
  private static final boolean WRITE = true;

  /** The index name under which the usage counts an access to the table itself. */
  private static final String NO_INDEX = "";

  @Override
  public void admitItems(TableHandle table, List<Map<String, AttributeValue>> keys) {
    for (Map<String, AttributeValue> key : keys) {
      addAccess(table.definition(), key);
    }
    admitReads(table, null, keys.size());
  }

  @Override
  public void admitPage(
      TableHandle table, @Nullable IndexDefinition index, List<AttributeValue> partition) {
    // The usage keeps a sample of partition keys in memory, and a query may name one of any size.
    if (!partition.isEmpty() && partition.stream().allMatch(KeyValidation::fitsPartitionKey)) {
      usage.addAccess(table.definition(), index == null ? NO_INDEX : index.name(), partition);
    }
    admitReads(table, globalOrNull(index), 1);
  }

  private void admitReads(TableHandle table, @Nullable IndexDefinition index, int reads) {
    ThrottledException error = quotas.check(table, index, READ);
    if (error != null) {
      usage.addThrottle(table.definition());
      throw error;
    }
    quotas.take(table.definition(), index, READ, reads * MIN_READ);
  }

  @Override
  public void chargeItem(TableHandle table, long size, boolean consistent, boolean transactional) {
    Access access = transactional ? Access.TRANSACTIONAL_READ : CapacityUnits.read(consistent);
    consume(table.definition(), null, READ, CapacityUnits.halfUnits(access, size), MIN_READ);
  }

  @Override
  public void chargePage(TableHandle table, ItemPage page, boolean consistent) {
    Access access = CapacityUnits.read(consistent);
    long halfUnits = CapacityUnits.halfUnits(access, page.scannedBytes());
    for (long size : page.fetchedSizes()) {
      halfUnits += CapacityUnits.halfUnits(access, size);
    }
    consume(table.definition(), globalOrNull(page.index()), READ, halfUnits, MIN_READ);
  }

  @Override
  public boolean needsOldImage(TableHandle table) {
    return quotas.limitsWrites(table.definition());
  }

  /** As in DynamoDB, a global index without capacity holds back the writes to its table. */
  @Override
  public @Nullable ThrottledException check(TableHandle table, ItemAction action) {
    addAccess(table.definition(), action.key());
    ThrottledException error = quotas.check(table, null, WRITE);
    for (IndexDefinition index : table.definition().maintainedIndexes()) {
      if (error == null && index.kind() == IndexDefinition.Kind.GLOBAL) {
        error = quotas.check(table, index, WRITE);
      }
    }
    if (error != null) {
      usage.addThrottle(table.definition());
    }
    return error;
  }

  @Override
  public void reserve(TableHandle table, ItemAction action, boolean transactional) {
    quotas.take(table.definition(), null, WRITE, minimum(action, transactional));
  }

  @Override
  public void refund(TableHandle table, ItemAction action, boolean transactional) {
    quotas.take(table.definition(), null, WRITE, -minimum(action, transactional));
  }

  @Override
  public void charge(
      TableHandle table, ItemAction action, boolean transactional, @Nullable WriteResult result) {
    TableDefinition definition = table.definition();
    long reserved = minimum(action, transactional);
    if (result == null) {
      // A condition has failed or the outcome is unknown, which costs what was reserved.
      consume(definition, null, WRITE, reserved, reserved);
      return;
    }
    // Nothing was reserved on the global indexes.
    BiConsumer<String, Long> chargeGlobalIndex =
        (index, amount) ->
            consume(definition, definition.index(index).orElseThrow(), WRITE, amount, 0);
    long tableHalfUnits =
        WriteCapacity.halfUnits(writeAccess(transactional), result, chargeGlobalIndex);
    consume(definition, null, WRITE, tableHalfUnits, reserved);
  }

  /** Returns the least that a write can cost. Only a put tells its item's size in advance. */
  private static long minimum(ItemAction action, boolean transactional) {
    return CapacityUnits.halfUnits(
        writeAccess(transactional), action instanceof PutAction put ? put.item().size() : 0);
  }

  private static Access writeAccess(boolean transactional) {
    return transactional ? Access.TRANSACTIONAL_WRITE : Access.WRITE;
  }

  /** Counts the whole cost as usage, and takes from the quota what was not reserved. */
  private void consume(
      TableDefinition table,
      @Nullable IndexDefinition index,
      boolean write,
      long halfUnits,
      long reserved) {
    usage.addCapacity(table, write, halfUnits);
    if (halfUnits != reserved) {
      quotas.take(table, index, write, halfUnits - reserved);
    }
  }

  private void addAccess(TableDefinition table, Map<String, AttributeValue> key) {
    usage.addAccess(table, NO_INDEX, List.of(requireNonNull(key.get(table.key().hash().name()))));
  }

  private static @Nullable IndexDefinition globalOrNull(@Nullable IndexDefinition index) {
    return index != null && index.kind() == IndexDefinition.Kind.GLOBAL ? index : null;
  }
}
