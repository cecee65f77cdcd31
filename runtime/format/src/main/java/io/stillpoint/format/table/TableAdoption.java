package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.util.Map;

/**
 * Records that an operator has registered a table that the name registry lacked. A deletion that
 * was requested before must not resume, even if a restored metadata store brings it back.
 *
 * @param id the time in epoch milliseconds, which only tells one adoption from another
 */
public record TableAdoption(long id) {
  public static final TableSetting<TableAdoption> SETTING =
      new TableSetting<>(
          TableAttribute.ADOPTION,
          adoption -> Map.of("id", AttributeValue.n(adoption.id())),
          fields -> new TableAdoption(fields.number("id")));
}
