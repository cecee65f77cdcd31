package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.changelog.stream.StreamReader;
import io.stillpoint.engine.policy.InvalidPolicyException;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.format.table.AttachedPolicy;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.PolicyRequest;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableRef;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Computes how a request changes the resource policy of a table or stream (IAM-8).
 *
 * @param region the server's
 */
record PolicyRules(String region, Instant now) {
  /** Gives a new table the policy of its CreateTable request, if that has one. */
  TableDefinition create(TableDefinition table, @Nullable String policy) {
    return table.with(AttachedPolicy.SETTING, next(null, policy, arnOf(table)));
  }

  /** Applies a PutResourcePolicy or DeleteResourcePolicy request. */
  TableDefinition apply(TableInfo info, PolicyRequest request) {
    if (info.status() == TableStatus.DELETING) {
      throw TableErrors.inUse(info.name(), "deleted");
    } else if (info.status() == TableStatus.CREATING) {
      throw TableErrors.inUse(info.name(), "created");
    }
    TableDefinition table = info.definition();
    StreamRef ref = request.stream();
    String arn = arnOf(table) + (ref == null ? "" : "/stream/" + ref.label());
    AttachedPolicy current = find(table, request);
    AttachedPolicy next = next(current, request.policy(), arn);
    requireExpected(current, request);
    if (ref == null) {
      return table.with(AttachedPolicy.SETTING, next);
    }
    StreamDefinition stream = StreamReader.find(table, ref, now).withPolicy(next);
    return table.with(ChangeLogSettings.SETTING, ChangeLogSettings.of(table).with(stream));
  }

  /** Returns the policy of the table or stream that a request names, or null if it has none. */
  @Nullable AttachedPolicy find(TableDefinition table, PolicyRequest request) {
    StreamRef stream = request.stream();
    return stream == null
        ? table.setting(AttachedPolicy.SETTING).orElse(null)
        : StreamReader.find(table, stream, now).policy();
  }

  /** As in DynamoDB, a revision is the time of the change, and the same document keeps its own. */
  private @Nullable AttachedPolicy next(
      @Nullable AttachedPolicy current, @Nullable String policy, String arn) {
    if (policy == null) {
      return null;
    }
    String document;
    try {
      document = Policy.normalizeForResource(arn, policy);
    } catch (InvalidPolicyException e) {
      throw ServiceException.invalidParameter("Invalid policy document: " + e.getMessage());
    }
    if (current == null) {
      return new AttachedPolicy(document, now.toEpochMilli());
    }
    return current.document().equals(document)
        ? current
        : new AttachedPolicy(document, Math.max(now.toEpochMilli(), current.revision() + 1));
  }

  private static void requireExpected(@Nullable AttachedPolicy current, PolicyRequest request) {
    String expected = request.expectedRevision();
    String actual = current == null ? PolicyRequest.NO_POLICY : Long.toString(current.revision());
    if (expected == null || expected.equals(actual)) {
      return;
    }
    StreamRef stream = request.stream();
    String target = stream == null ? "table " + request.table().name() : "stream " + stream.label();
    if (expected.equals(PolicyRequest.NO_POLICY)) {
      throw notFound(
          "Requested policy update expecting none to be present for %s, but a policy exists with revision id %s."
              .formatted(target, actual));
    }
    String found =
        current == null
            ? target + " has no associated policy"
            : "the policy associated to target " + target + " has revision id " + actual;
    throw notFound(
        "Requested update for policy with revision id " + expected + ", but " + found + ".");
  }

  static ServiceException notFound(String detail) {
    return new ServiceException(
        ErrorType.POLICY_NOT_FOUND,
        "Resource-based policy not found for the provided ResourceArn: " + detail);
  }

  private String arnOf(TableDefinition table) {
    return TableRef.of(region, table).requested();
  }
}
