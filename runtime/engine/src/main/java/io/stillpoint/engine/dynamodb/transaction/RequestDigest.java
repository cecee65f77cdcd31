package io.stillpoint.engine.dynamodb.transaction;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.dynamodb.DigestBuilder;
import io.stillpoint.engine.item.write.RequestToken;
import io.stillpoint.protocol.model.TransactWriteItems;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes the digests that identify a TransactWriteItems request. They are stored with its token,
 * so this encoding must not change.
 */
final class RequestDigest {
  private RequestDigest() {}

  /** Returns the request's token with its digests, or null if it has none. */
  static @Nullable RequestToken tokenOf(TransactWriteItems request) {
    if (request.clientRequestToken() == null) {
      return null;
    }
    DigestBuilder digest = new DigestBuilder();
    request.actions().forEach(action -> add(digest, action));
    Bytes actions = digest.build();
    Bytes options =
        new DigestBuilder()
            .addOption(request.returnConsumedCapacity())
            .addOption(request.returnItemCollectionMetrics())
            .build();
    return new RequestToken(request.clientRequestToken(), actions, actions, options);
  }

  private static void add(DigestBuilder digest, TransactWriteItems.Action action) {
    digest.add(action.kind().member()).add(action.item());
    digest.add(action.updateExpression() == null ? "" : action.updateExpression());
    digest.add(action.table().name());
    digest.add(action.conditionExpression() == null ? "" : action.conditionExpression());
    Map<String, String> names = new TreeMap<>(action.attributes().names());
    digest.add(names.size());
    names.forEach((name, attribute) -> digest.add(name).add(attribute));
    digest.add(action.attributes().values());
    digest.add(action.onConditionCheckFailure().name());
  }
}
