package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.util.Map;

/**
 * The resource policy of a table or stream.
 *
 * @param document its JSON, as GetResourcePolicy returns it
 * @param revision its RevisionId, which grows with each change
 */
public record AttachedPolicy(String document, long revision) {
  /** The policy of a table and its indexes. Each stream has its own. */
  public static final TableSetting<AttachedPolicy> SETTING =
      new TableSetting<>(
          TableAttribute.RESOURCE_POLICY, AttachedPolicy::encode, AttachedPolicy::decode);

  /** Returns whether a table or any of its streams has a policy. */
  public static boolean existsIn(TableDefinition table) {
    for (StreamDefinition stream : ChangeLogSettings.of(table).streams()) {
      if (stream.policy() != null) {
        return true;
      }
    }
    return table.setting(SETTING).isPresent();
  }

  Map<String, AttributeValue> encode() {
    return Map.of("document", AttributeValue.s(document), "revision", AttributeValue.n(revision));
  }

  static AttachedPolicy decode(DocumentFields fields) {
    return new AttachedPolicy(fields.text("document"), fields.number("revision"));
  }
}
