package io.stillpoint.engine.write;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.model.TableRef;
import java.util.List;

/**
 * Item actions that are applied atomically.
 *
 * @param token the client's idempotency token, or null
 * @param digest SHA-256 of the request, which tells a retry from a reuse of the token; null without
 *     a token
 * @param wantsOld whether to return old images even for blind actions
 */
public record Transaction(List<Step> steps, String token, Bytes digest, boolean wantsOld) {
  /** One action and the table it targets. */
  public record Step(TableRef table, ItemAction action) {
    /** Returns false for a condition check and true for any other action. */
    public boolean isWrite() {
      return !(action instanceof CheckAction);
    }
  }

  /**
   * The result of a successful transaction.
   *
   * @param replayed whether an earlier request with the same token had already applied it
   * @param items one result per step. After a replay both images are the item as it is now, and the
   *     list is empty unless old images were requested
   */
  public record Result(boolean replayed, List<WriteResult> items) {}

  /** Returns the distinct tables, in request order. */
  public List<TableRef> tables() {
    return steps.stream().map(Step::table).distinct().toList();
  }
}
