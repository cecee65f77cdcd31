package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.partiql.BoundStatement;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The position at which a SELECT statement continues. The encoded token is valid on every server.
 * It grants no access: the table and the key ranges always come from the statement.
 *
 * @param query the position in the statement's list of queries; 0 for a scan
 * @param startKey the key after which that read continues, or null for its beginning
 */
record NextToken(int query, @Nullable Map<String, AttributeValue> startKey) {
  static final NextToken START = new NextToken(0, null);

  private static final int DIGEST_BYTES = 32;

  /**
   * Marks the position of a statement that 0.2.0 reads in another order: with ORDER BY on only the
   * partition key, or with a filter that an index cannot answer. Each release then rejects the
   * other's token as out of range, instead of skipping or repeating items.
   */
  private static final int REORDERED = 0x80;

  String encode(BoundStatement statement, boolean reordered) {
    byte[] position = {(byte) (reordered ? query ^ REORDERED : query)};
    Bytes key = CanonicalJson.encode(startKey == null ? Map.of() : startKey);
    return Base64.getEncoder()
        .encodeToString(statement.digest().concat(Bytes.wrap(position)).concat(key).array());
  }

  /**
   * Decodes a client's token. Null yields {@link #START}.
   *
   * @throws ServiceException VALIDATION if it is malformed or belongs to another statement
   */
  static NextToken decode(@Nullable String text, BoundStatement statement, boolean reordered) {
    if (text == null) {
      return START;
    }
    try {
      Bytes token = Bytes.wrap(Base64.getDecoder().decode(text));
      if (token.length() <= DIGEST_BYTES) {
        throw invalid();
      }
      Map<String, AttributeValue> key =
          CanonicalJson.decodeItem(token.slice(DIGEST_BYTES + 1, token.length()));
      if (!token.startsWith(statement.digest())) {
        throw ServiceException.validation("NextToken does not match request");
      }
      int position = token.at(DIGEST_BYTES) & 0xFF;
      return new NextToken(reordered ? position ^ REORDERED : position, key.isEmpty() ? null : key);
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw invalid();
    }
  }

  static ServiceException invalid() {
    return ServiceException.validation("Invalid NextToken");
  }
}
