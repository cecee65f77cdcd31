package io.stillpoint.engine.dynamodb.authorization;

import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.request.Caller;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Filters the responses of List operations. As in DynamoDB, a caller that may list sees everything,
 * unless a policy has a condition on {@code stillpoint:TableName}.
 */
public record Listings(InstantSource clock, Supplier<String> region) {
  /** Returns a test of the names of the tables whose resources a listing may show. */
  public Predicate<String> visibleTo(Caller caller, Access listing) {
    if (caller.principal() == null) {
      return table -> true;
    }
    GlobalContext global = new GlobalContext(caller, clock.instant(), region.get());
    return table -> {
      Access entry =
          listing.with(key -> key.equals(ConditionKeys.TABLE_NAME) ? List.of(table) : List.of());
      return new Evaluation(global, entry, null, null).decide().decision().isAllowed();
    };
  }
}
