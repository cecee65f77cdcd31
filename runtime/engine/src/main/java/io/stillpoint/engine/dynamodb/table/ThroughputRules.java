package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.format.table.Throughput.Units;
import io.stillpoint.protocol.error.ServiceException;

/**
 * Applies DynamoDB's rules for the capacity settings of a table or global index (Developer Guide,
 * "Maximum throughput for on-demand tables" and "Understanding DynamoDB warm throughput").
 */
final class ThroughputRules {
  private static final Units ON_DEMAND_WARM_DEFAULT = new Units(12_000, 4_000);

  private ThroughputRules() {}

  /**
   * Applies a request to the settings of an existing table or index; see {@link #merge}.
   *
   * @throws ServiceException if the requested warm throughput is lower than the reported one
   */
  static Throughput update(Throughput current, Throughput requested, String billingMode) {
    Units reported = effectiveWarm(current);
    Units warm = requested.warm().orElse(reported);
    if (!warm.atLeast(reported).equals(warm)) {
      throw ServiceException.invalidParameter(
          "Requested WarmThroughput is lower than current WarmThroughput, decreasing"
              + " WarmThroughput is not supported");
    }
    return merge(current, requested, billingMode);
  }

  /**
   * Merges the values that a request sets into the current settings, and clears the settings that
   * do not apply to the billing mode.
   *
   * @throws ServiceException if the request sets an on-demand maximum in provisioned mode
   */
  static Throughput merge(Throughput current, Throughput requested, String billingMode) {
    Units warm = requested.warm().orElse(current.warm());
    // A requested maximum of -1 removes the limit: atLeast turns it into "unset".
    if (billingMode.equals(TableDefinition.PAY_PER_REQUEST)) {
      Units onDemand = requested.onDemand().orElse(current.onDemand()).atLeast(Units.UNSET);
      return new Throughput(Units.UNSET, onDemand, warm);
    }
    if (requested.onDemand().atLeast(Units.UNSET).isSet()) {
      throw ServiceException.invalidParameter(
          "OnDemandThroughput cannot be specified when BillingMode is PROVISIONED");
    }
    return new Throughput(requested.provisioned().orElse(current.provisioned()), Units.UNSET, warm);
  }

  /** Returns the warm throughput to report, which has a default in both billing modes. */
  static Units effectiveWarm(Throughput throughput) {
    return throughput.provisioned().isSet()
        ? throughput.warm().atLeast(throughput.provisioned())
        : throughput.warm().orElse(ON_DEMAND_WARM_DEFAULT);
  }
}
