package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.util.Map;

/**
 * Records that a client asked for server-side encryption. Stillpoint only reports the setting; the
 * operator encrypts the storage.
 *
 * @param keyArn the KMS key to report, which is never used
 */
public record TableEncryption(String keyArn) {
  /** Absent unless SSESpecification is enabled. */
  public static final TableSetting<TableEncryption> SETTING =
      new TableSetting<>(
          TableAttribute.ENCRYPTION,
          encryption -> Map.of("keyArn", AttributeValue.s(encryption.keyArn())),
          fields -> new TableEncryption(fields.text("keyArn")));
}
