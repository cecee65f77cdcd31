package io.stillpoint.engine.dynamodb.authorization;

import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.format.table.AttachedPolicy;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableRef;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the resource policy that governs an access, and parses each policy once. Thread-safe. */
final class ResourcePolicies {
  /** Policies of deleted tables stay until this many are known. */
  private static final int MAX_PARSED = 4_096;

  private record Parsed(String document, Policy policy) {}

  private final Map<String, Parsed> byArn = new ConcurrentHashMap<>();

  /** A table's policy covers its indexes, but not its streams, backups or exports. */
  Optional<Policy> governing(Access access, TableDefinition table, String region) {
    if (!access.isInDefinition() || !AttachedPolicy.existsIn(table)) {
      return Optional.empty();
    }
    String tableArn = TableRef.of(region, table).requested();
    StreamRef stream = access.streamRef();
    return stream == null
        ? table
            .setting(AttachedPolicy.SETTING)
            .map(stored -> parse(tableArn, stored, table, region))
        : streamOf(table, stream)
            .map(StreamDefinition::policy)
            .map(stored -> parse(tableArn + access.path(), stored, table, region));
  }

  static Optional<StreamDefinition> streamOf(TableDefinition table, StreamRef ref) {
    return ChangeLogSettings.of(table).streams().stream()
        .filter(stream -> stream.label().equals(ref.label()))
        .findAny();
  }

  private Policy parse(String arn, AttachedPolicy stored, TableDefinition table, String region) {
    Parsed known = byArn.get(arn);
    if (known != null && known.document().equals(stored.document())) {
      return known.policy();
    }
    Policy policy =
        Policy.parseStored(Policy.Kind.RESOURCE, arn, stored.document(), table.account(), region);
    if (byArn.size() >= MAX_PARSED) {
      byArn.clear();
    }
    byArn.put(arn, new Parsed(stored.document(), policy));
    return policy;
  }
}
