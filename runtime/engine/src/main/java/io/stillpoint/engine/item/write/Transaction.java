package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Item actions that are applied atomically.
 *
 * @param token null if the client sent none
 * @param wantsOld whether to return old images even for blind actions
 */
public record Transaction(List<Step> steps, @Nullable RequestToken token, boolean wantsOld) {
  /** Maximum total size of the items, keys and update values sent (Developer Guide, "Quotas"). */
  private static final long MAX_PAYLOAD_BYTES = 4L * 1024 * 1024;

  /** One action and the table it targets. */
  public record Step(TableRef table, ItemAction action) {
    /** Returns false for a condition check and true for any other action. */
    public boolean isWrite() {
      return !(action instanceof CheckAction);
    }
  }

  /** The item that a step names. */
  public record Target(TableHandle table, EntryKey key) {}

  /** The result of a successful transaction. */
  public sealed interface Result {
    /** Returns the item of each step. */
    List<Target> targets();
  }

  /** This request has applied the transaction. There is one result per step. */
  public record Applied(List<WriteResult> items) implements Result {
    @Override
    public List<Target> targets() {
      return items.stream().map(item -> new Target(item.table(), item.key())).toList();
    }
  }

  /**
   * An earlier request with the same token had applied the transaction.
   *
   * @param itemSizes for each step, the bytes of the larger image that the earlier request knew.
   *     May be empty unless the request asks for consumed capacity
   */
  public record Replayed(List<Target> targets, List<Long> itemSizes) implements Result {}

  /** Throws DynamoDB's ValidationException if a request's values total more than 4 MB. */
  public static void checkPayload(long bytes) {
    if (bytes > MAX_PAYLOAD_BYTES) {
      throw ServiceException.validation(
          "Transaction payload size cannot exceed 4MB. Payload Size: " + bytes);
    }
  }

  /** Returns the distinct tables, in request order. */
  public List<TableRef> tables() {
    return steps.stream().map(Step::table).distinct().toList();
  }
}
