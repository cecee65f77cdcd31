package io.stillpoint.engine;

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
import org.jspecify.annotations.Nullable;

/**
 * Converts the executors' reads and writes to capacity units, takes these from the quotas, and
 * counts them as usage. Thread-safe.
 */
public record CapacityMeter(Quotas quotas, UsageTracker usage) implements ReadMeter, WriteMeter {
  /** The half units that a read reserves: the cost of a small, eventually consistent one. */
  private static final long MIN_READ = 1;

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
    // A query may name a value of any size, which the sample must not keep in memory.
    if (!partition.isEmpty() && partition.stream().allMatch(KeyValidation::fitsPartitionKey)) {
      usage.addAccess(table.definition(), index == null ? "" : index.name(), partition);
    }
    admitReads(table, globalOrNull(index), 1);
  }

  private void admitReads(TableHandle table, @Nullable IndexDefinition index, int reads) {
    ThrottledException error = quotas.check(table, index, false);
    if (error != null) {
      usage.addThrottle(table.definition());
      throw error;
    }
    quotas.take(table.definition(), index, false, reads * MIN_READ);
  }

  @Override
  public void chargeItem(TableHandle table, long size, boolean consistent, boolean transactional) {
    Access access = transactional ? Access.TRANSACTIONAL_READ : CapacityUnits.read(consistent);
    consume(table.definition(), null, false, CapacityUnits.halfUnits(access, size), MIN_READ);
  }

  @Override
  public void chargePage(TableHandle table, ItemPage page, boolean consistent) {
    Access access = CapacityUnits.read(consistent);
    long halfUnits = CapacityUnits.halfUnits(access, page.scannedBytes());
    for (long size : page.fetchedSizes()) {
      halfUnits += CapacityUnits.halfUnits(access, size);
    }
    consume(table.definition(), globalOrNull(page.index()), false, halfUnits, MIN_READ);
  }

  @Override
  public boolean needsOldImage(TableHandle table) {
    return quotas.limitsWrites(table.definition());
  }

  /** As in DynamoDB, a global index without capacity holds back the writes to its table. */
  @Override
  public @Nullable ThrottledException check(TableHandle table, ItemAction action) {
    addAccess(table.definition(), action.key());
    ThrottledException error = quotas.check(table, null, true);
    for (IndexDefinition index : table.definition().maintainedIndexes()) {
      if (error == null && index.kind() == IndexDefinition.Kind.GLOBAL) {
        error = quotas.check(table, index, true);
      }
    }
    if (error != null) {
      usage.addThrottle(table.definition());
    }
    return error;
  }

  @Override
  public void reserve(TableHandle table, ItemAction action, boolean transactional) {
    quotas.take(table.definition(), null, true, minimum(action, transactional));
  }

  @Override
  public void refund(TableHandle table, ItemAction action, boolean transactional) {
    quotas.take(table.definition(), null, true, -minimum(action, transactional));
  }

  @Override
  public void charge(
      TableHandle table, ItemAction action, boolean transactional, @Nullable WriteResult result) {
    TableDefinition definition = table.definition();
    long reserved = minimum(action, transactional);
    long halfUnits =
        result == null
            ? reserved
            : WriteCapacity.halfUnits(
                write(transactional),
                result,
                (index, amount) ->
                    consume(definition, definition.index(index).orElseThrow(), true, amount, 0));
    consume(definition, null, true, halfUnits, reserved);
  }

  private static long minimum(ItemAction action, boolean transactional) {
    return CapacityUnits.halfUnits(
        write(transactional), action instanceof PutAction put ? put.item().size() : 0);
  }

  private static Access write(boolean transactional) {
    return transactional ? Access.TRANSACTIONAL_WRITE : Access.WRITE;
  }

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
    usage.addAccess(table, "", List.of(requireNonNull(key.get(table.key().hash().name()))));
  }

  private static @Nullable IndexDefinition globalOrNull(@Nullable IndexDefinition index) {
    return index != null && index.kind() == IndexDefinition.Kind.GLOBAL ? index : null;
  }
}
