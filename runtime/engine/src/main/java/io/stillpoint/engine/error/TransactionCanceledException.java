package io.stillpoint.engine.error;

import io.stillpoint.api.bytes.Bytes;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A transaction was not applied, for reasons that its actions have in order. */
public final class TransactionCanceledException extends ServiceException {
  private static final long serialVersionUID = 1L;

  private static final String INVALID = "ValidationError";

  private final transient List<Reason> reasons;

  /**
   * Why one action kept the transaction from being applied (DynamoDB API, CancellationReason).
   *
   * @param code None, ConditionalCheckFailed, ValidationError, TransactionConflict…
   * @param message null with code None
   * @param item the item that a condition failed on, if the request asked for it, else null
   */
  public record Reason(String code, String message, Bytes item) {
    public static final Reason NONE = new Reason("None", null, null);
    public static final Reason CONFLICT =
        new Reason("TransactionConflict", "Transaction is ongoing for the item", null);

    /** The reason that an action's refusal is; none for null. */
    public static Reason of(ServiceException refusal) {
      if (refusal == null) {
        return NONE;
      }
      if (refusal instanceof ConditionFailedException condition) {
        return new Reason("ConditionalCheckFailed", refusal.getMessage(), condition.item());
      }
      return new Reason(
          refusal.type() == ErrorType.VALIDATION ? INVALID : refusal.type().name(),
          refusal.getMessage(),
          null);
    }
  }

  private TransactionCanceledException(List<Reason> reasons) {
    super(
        ErrorType.TRANSACTION_CANCELED,
        "Transaction cancelled, please refer cancellation reasons for specific reasons "
            + reasons.stream().map(Reason::code).collect(Collectors.joining(", ", "[", "]")));
    this.reasons = List.copyOf(reasons);
  }

  /**
   * The answer to an action that does not fit its table. The service looks no further than the
   * first, and at no condition.
   */
  public static TransactionCanceledException of(int actions, IntFunction<Reason> reasonAt) {
    return new TransactionCanceledException(
        IntStream.range(0, actions).mapToObj(reasonAt).toList());
  }

  @Override
  public boolean isByDefinition() {
    return reasons.stream().anyMatch(reason -> reason.code().equals(INVALID));
  }

  /** Writes CancellationReasons' array. */
  public List<Reason> reasons() {
    return reasons;
  }
}
