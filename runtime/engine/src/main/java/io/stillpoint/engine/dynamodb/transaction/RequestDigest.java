package io.stillpoint.engine.dynamodb.transaction;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.protocol.model.TransactWriteItems;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Computes the SHA-256 digest that identifies a TransactWriteItems request for idempotency.
 *
 * <p>The digest covers the actions in order. Values are hashed as canonical JSON, so number
 * notation and member order do not matter. The options for consumed capacity and collection metrics
 * are excluded. Digests are stored with tokens, so this encoding must not change.
 */
final class RequestDigest {
  private final MessageDigest sha;

  private RequestDigest() {
    try {
      sha = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("This Java runtime lacks SHA-256", e);
    }
  }

  static Bytes of(TransactWriteItems request) {
    RequestDigest digest = new RequestDigest();
    for (TransactWriteItems.Action action : request.actions()) {
      digest.add(action);
    }
    return Bytes.wrap(digest.sha.digest());
  }

  private void add(TransactWriteItems.Action action) {
    add(action.kind().member()).add(action.item());
    add(action.updateExpression() == null ? "" : action.updateExpression());
    add(action.table().name());
    add(action.conditionExpression() == null ? "" : action.conditionExpression());
    Map<String, String> names = new TreeMap<>(action.attributes().names());
    add(names.size());
    names.forEach((name, attribute) -> add(name).add(attribute));
    add(action.attributes().values());
    add(action.onConditionCheckFailure().name());
  }

  private RequestDigest add(String text) {
    return add(Bytes.utf8(text));
  }

  private RequestDigest add(Map<String, AttributeValue> attributes) {
    return add(CanonicalJson.encode(attributes));
  }

  /**
   * Adds a length-prefixed part, so that different requests cannot yield the same byte sequence.
   */
  private RequestDigest add(Bytes part) {
    add(part.length());
    sha.update(part.array());
    return this;
  }

  private void add(int number) {
    sha.update(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
  }
}
