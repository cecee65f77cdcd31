package io.stillpoint.mongodb.database;

import java.util.Collection;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Builds BSON commands and documents. */
public final class Documents {
  private Documents() {}

  /**
   * Builds a document from alternating field names and values. A value is a {@code BsonValue},
   * string, int, long, boolean, byte array, or a collection of those. Arrays are not copied.
   */
  public static BsonDocument document(Object... namesAndValues) {
    BsonDocument document = new BsonDocument();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      document.put((String) namesAndValues[i], toBson(namesAndValues[i + 1]));
    }
    return document;
  }

  private static BsonValue toBson(Object value) {
    return switch (value) {
      case BsonValue bson -> bson;
      case String text -> new BsonString(text);
      case Integer number -> new BsonInt32(number);
      case Long number -> new BsonInt64(number);
      case Boolean flag -> BsonBoolean.valueOf(flag);
      case byte[] bytes -> new BsonBinary(bytes);
      default -> new BsonArray(((Collection<?>) value).stream().map(Documents::toBson).toList());
    };
  }

  /** Returns a document's {@code _id}, which must be a string. */
  public static String id(BsonDocument document) {
    return document.getString("_id").getValue();
  }

  /**
   * Returns a field of any type.
   *
   * @throws BsonInvalidOperationException if it is absent, as the typed getters of a document do
   */
  public static BsonValue field(BsonDocument document, String name) {
    BsonValue value = document.get(name);
    if (value == null) {
      throw new BsonInvalidOperationException("Document does not contain key " + name);
    }
    return value;
  }
}
