package io.stillpoint.tck.history.load;

import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import java.util.List;

/**
 * Sends operations to a server. Implementations must be thread-safe and must not retry, because the
 * history records one attempt per operation.
 *
 * <p>Server and connection failures are returned as outcomes. An exception indicates a mistake in
 * the test, such as a validation error or a missing table, and stops the workload.
 */
public interface Client extends AutoCloseable {

  /**
   * Sends one request. The keys of a query must be all keys that the workload uses in one
   * partition; a key missing from the response is recorded as absent.
   */
  Outcome execute(Operation operation);

  /** Sends unconditional puts and deletes as one BatchWriteItem and returns an outcome for each. */
  List<Outcome> batchWrite(List<Write> writes);

  @Override
  void close();
}
