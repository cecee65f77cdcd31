package io.stillpoint.engine.item.write;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Item actions that are applied atomically.
 *
 * @param token the client's idempotency token, or null
 * @param digest SHA-256 of the request, which tells a retry from a reuse of the token; null without
 *     a token
 * @param wantsOld whether to return old images even for blind actions
 */
public record Transaction(
    List<Step> steps, @Nullable String token, @Nullable Bytes digest, boolean wantsOld) {
  /** Maximum total size of the items, keys and update values sent (Developer Guide, "Quotas"). */
  private static final long MAX_PAYLOAD_BYTES = 4L * 1024 * 1024;

  /** One action and the table it targets. */
  public record Step(TableRef table, ItemAction action) {
    /** Returns false for a condition check and true for any other action. */
    public boolean isWrite() {
      return !(action instanceof CheckAction);
    }
  }

  /** The result of a successful transaction. */
  public sealed interface Result {}

  /** This request has applied the transaction. There is one result per step. */
  public record Applied(List<WriteResult> items) implements Result {}

  /**
   * An earlier request with the same token had applied the transaction.
   *
   * @param itemSizes for each step, the bytes of the larger image that the earlier request knew
   */
  public record Replayed(List<Long> itemSizes) implements Result {}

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
