package io.stillpoint.protocol.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.Strings;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.memory.MemoryBudget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a request body into a {@link Json} tree, in linear time and with bounded recursion.
 *
 * <p>As in DynamoDB, a body that is not a JSON object raises a SerializationException with no
 * message. Malformed UTF-8, lone surrogates and duplicate member names raise the same error,
 * because they make a request ambiguous.
 */
public final class JsonReader {
  /**
   * Maximum nesting of arrays and objects in a file or a response. A valid item has at most 32
   * levels of two JSON containers each, and a document wraps an item in at most eight more.
   */
  public static final int MAX_DEPTH = 96;

  /**
   * In a request, an array or object at this depth is read as empty. No valid value reaches it, and
   * DynamoDB reports other faults before a value's depth. Its newer validation layer gives up here.
   */
  private static final int TRUNCATION_DEPTH = 128;

  /** Bounds what is skipped below that depth, because Jackson keeps an object for each level. */
  private static final int MAX_SKIPPED_DEPTH = 2048;

  /** DynamoDB's message for a value nested deeper than 32 levels. */
  public static final String TOO_DEEP =
      "Nesting Levels have exceeded supported limits: Attributes in the item have nested levels"
          + " beyond supported limit";

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          // The default pool is a thread local. In a thread of the framework, which activates the
          // components, it would keep a replaced bundle's class loader in memory.
          .recyclerPool(JsonRecyclerPools.newConcurrentDequePool())
          // Clients choose the names, so interning them would grow the symbol table without bound.
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private static final Json.Obj EMPTY = new Json.Obj(Map.of());

  /**
   * Bodies larger than this many bytes are decoded as a stream, which saves memory but is slower to
   * set up.
   */
  private static final int STREAMING_THRESHOLD = 64 * 1024;

  /** Granularity of reservations from the memory budget. A smaller request reserves nothing. */
  private static final int RESERVATION_BYTES = 64 * 1024;

  /**
   * Heap overhead of one value, as a JSON node and as an attribute value, excluding its text. This
   * constant and the next were measured with a million minimal values.
   */
  private static final int VALUE_BYTES = 100;

  private static final int MEMBER_BYTES = 110;

  /** The approximate heap use of one term of a parsed statement. */
  private static final int STATEMENT_TERM_BYTES = 160;

  /** An expression is bound at once, and so needs more. */
  private static final int EXPRESSION_TERM_BYTES = 320;

  /** A longer statement is refused before it is parsed, and the limit for expressions is lower. */
  private static final int MAX_STATEMENT_LENGTH = 8192;

  /**
   * Copies of a value's text on the heap: the parsed string, the canonical JSON and the stored
   * entry.
   */
  private static final int COPIES = 3;

  /** The most tiny values that one document remembers for sharing. */
  private static final int MAX_SHARED_VALUES = 4096;

  private static final Set<String> TINY_TYPES = Set.of("S", "N", "B", "BOOL", "NULL");

  /**
   * The objects of a document that go to a consumer one at a time. The tree has an empty object in
   * the place of each.
   *
   * @param pointers matches their JSON Pointers (RFC 6901)
   */
  record Parts(Pattern pointers, Consumer<Json.Obj> consumer) {}

  private final JsonParser parser;
  private final boolean truncates;
  private final MemoryBudget.Reservation memory;

  /** Null if there are none, and while one is being parsed. */
  private @Nullable Parts parts;

  /** The tiny attribute values so far, or null if the document is too short to gain by sharing. */
  private final @Nullable Map<String, Json.Obj> shared;

  /** Bytes counted but not yet reserved from the memory budget. */
  private long unreservedBytes;

  private JsonReader(
      JsonParser parser,
      MemoryBudget.Reservation memory,
      @Nullable Parts parts,
      boolean shares,
      boolean truncates) {
    this.parser = parser;
    this.truncates = truncates;
    this.memory = memory;
    this.parts = parts;
    shared = shares ? new HashMap<>() : null;
  }

  /**
   * Parses a request body, which must consist of one JSON object. The result can be {@linkplain
   * #isTruncated truncated}.
   *
   * @param memory the reservation to which the request's estimated heap use is charged; the caller
   *     releases it, even if parsing fails
   * @throws ServiceException a SerializationException if the body is malformed, a
   *     ValidationException if it nests thousands of levels deep, or the memory budget's error if
   *     the budget is exhausted
   */
  public static Json.Obj parse(Bytes body, MemoryBudget.Reservation memory) {
    return parse(body, memory, null, /* truncates= */ true);
  }

  /**
   * Returns whether a request nests so deeply that {@link #parse} may have dropped the innermost
   * part. What remains of such an attribute value is still too deep to be valid. Visits every node.
   */
  public static boolean isTruncated(Json.Obj request) {
    return reaches(request, TRUNCATION_DEPTH);
  }

  /**
   * Refuses a request that could not be read again if it were stored. Visits every node.
   *
   * @throws ServiceException a ValidationException if it nests deeper than {@link #MAX_DEPTH}
   */
  public static void requireStorable(Json.Obj request) {
    if (reaches(request, MAX_DEPTH + 1)) {
      throw ServiceException.validation(TOO_DEEP);
    }
  }

  private static boolean reaches(Json json, int depth) {
    return switch (json) {
      case Json.Obj object -> anyReaches(object.members().values(), depth - 1);
      case Json.Arr array -> anyReaches(array.elements(), depth - 1);
      case Json.Str _, Json.Num _, Json.Bool _, Json.Null _ -> false;
    };
  }

  private static boolean anyReaches(Iterable<Json> children, int depth) {
    for (Json child : children) {
      if (reaches(child, depth)) {
        return true;
      }
    }
    return depth == 0;
  }

  /** Returns the line of the first syntax error or repeated member in a file, counted from 1. */
  public static OptionalInt findSyntaxError(String text) {
    try (JsonParser parser = FACTORY.createParser(text)) {
      parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      while (parser.nextToken() != null) {
        parser.finishToken();
      }
      return OptionalInt.empty();
    } catch (JsonParseException e) {
      return OptionalInt.of(e.getLocation().getLineNr());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the bytes that a document is charged for its text, before any of its values. */
  static long textBytes(Bytes body) {
    return (long) COPIES * body.length();
  }

  /** Parses a file or a response completely, and rejects it beyond {@link #MAX_DEPTH}. */
  static Json.Obj parseDocument(
      Bytes body, MemoryBudget.Reservation memory, @Nullable Parts parts) {
    return parse(body, memory, parts, /* truncates= */ false);
  }

  private static Json.Obj parse(
      Bytes body, MemoryBudget.Reservation memory, @Nullable Parts parts, boolean truncates) {
    try (JsonParser parser = open(body)) {
      JsonReader reader =
          new JsonReader(parser, memory, parts, body.length() > STREAMING_THRESHOLD, truncates);
      reader.charge(textBytes(body));
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw malformed();
      }
      Json.Obj root = reader.object(1);
      if (parser.nextToken() != null) {
        throw malformed();
      }
      return root;
    } catch (IOException e) {
      throw malformed();
    }
  }

  /**
   * Opens a parser over strictly decoded UTF-8. Given raw bytes, Jackson would infer UTF-16 from
   * zero bytes and accept overlong UTF-8 sequences.
   */
  private static JsonParser open(Bytes body) throws IOException {
    if (body.length() > STREAMING_THRESHOLD) {
      return FACTORY.createParser(
          new InputStreamReader(
              new ByteArrayInputStream(body.array()), StandardCharsets.UTF_8.newDecoder()));
    }
    boolean ascii = true;
    for (byte b : body.array()) {
      ascii &= b >= 0;
    }
    if (ascii) {
      // Fast path: ASCII needs no decoder.
      return FACTORY.createParser(new String(body.array(), StandardCharsets.ISO_8859_1));
    }
    try {
      return FACTORY.createParser(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body.array())).toString());
    } catch (CharacterCodingException e) {
      throw malformed();
    }
  }

  private void charge(long bytes) {
    unreservedBytes += bytes;
    if (unreservedBytes > RESERVATION_BYTES) {
      memory.grow(unreservedBytes);
      unreservedBytes = 0;
    }
  }

  private static ServiceException malformed() {
    return new ServiceException(ErrorType.SERIALIZATION, "");
  }

  private Json.Obj object(int depth) throws IOException {
    if (parser.nextToken() == JsonToken.END_OBJECT) {
      return EMPTY;
    }
    String name = member();
    Json first = value(parser.nextToken(), depth);
    if (parser.nextToken() == JsonToken.END_OBJECT) {
      // Fast path: nearly every attribute value is an object with one member.
      return singleMember(name, first);
    }
    Map<String, Json> members = new LinkedHashMap<>();
    members.put(name, first);
    do {
      if (members.put(member(), value(parser.nextToken(), depth)) != null) {
        throw malformed();
      }
    } while (parser.nextToken() != JsonToken.END_OBJECT);
    return new Json.Obj(Collections.unmodifiableMap(members));
  }

  /** Shares the nodes of values like {@code {"N":"1"}}, of which one item can have 400,000. */
  private Json.Obj singleMember(String name, Json value) {
    Json.Obj object = new Json.Obj(Collections.singletonMap(name, value));
    String key = shared == null ? null : sharingKey(name, value);
    if (shared == null || key == null) {
      return object;
    }
    if (shared.size() == MAX_SHARED_VALUES) {
      shared.clear();
    }
    Json.Obj earlier = shared.putIfAbsent(key, object);
    if (earlier == null) {
      return object;
    }
    // The object itself stays charged, for the attribute value that it becomes.
    charge(-(MEMBER_BYTES + VALUE_BYTES));
    return earlier;
  }

  /**
   * Identifies a tiny value, or returns null for any other. A hash map stays fast with colliding
   * keys only if they are comparable, as strings are.
   */
  private static @Nullable String sharingKey(String type, Json value) {
    if (!TINY_TYPES.contains(type)) {
      return null;
    }
    if (value instanceof Json.Str text) {
      return text.value().length() <= 2 ? type + ":" + text.value() : null;
    }
    return value instanceof Json.Bool ? type + "=" + value : null;
  }

  /** Parses a nested object, and passes it on if it is one of the {@link Parts}. */
  private Json.Obj objectOrPart(int depth) throws IOException {
    Parts wanted = parts;
    if (wanted == null
        || !wanted
            .pointers()
            .matcher(parser.getParsingContext().pathAsPointer().toString())
            .matches()) {
      return object(depth);
    }
    long reservedBefore = memory.bytes();
    long unreservedBefore = unreservedBytes;
    parts = null;
    wanted.consumer().accept(object(depth));
    parts = wanted;
    memory.resize(reservedBefore);
    unreservedBytes = unreservedBefore;
    return EMPTY;
  }

  private String member() throws IOException {
    charge(MEMBER_BYTES);
    return requireWellFormed(parser.currentName());
  }

  private Json.Arr array(int depth) throws IOException {
    List<Json> elements = new ArrayList<>();
    for (JsonToken token = parser.nextToken();
        token != JsonToken.END_ARRAY;
        token = parser.nextToken()) {
      elements.add(value(token, depth));
    }
    return new Json.Arr(Collections.unmodifiableList(elements));
  }

  private Json value(JsonToken token, int depth) throws IOException {
    charge(VALUE_BYTES);
    return switch (token) {
      case VALUE_STRING -> string();
      case VALUE_NUMBER_INT -> new Json.Num(parser.getText(), true);
      case VALUE_NUMBER_FLOAT -> new Json.Num(parser.getText(), false);
      case VALUE_TRUE -> Json.Bool.TRUE;
      case VALUE_FALSE -> Json.Bool.FALSE;
      case VALUE_NULL -> Json.Null.INSTANCE;
      case START_OBJECT -> descends(depth) ? objectOrPart(depth + 1) : EMPTY;
      case START_ARRAY -> descends(depth) ? array(depth + 1) : new Json.Arr(List.of());
      default -> throw malformed();
    };
  }

  /** Charges an expression or statement for its syntax tree, whichever operation will parse it. */
  private Json.Str string() throws IOException {
    String text = requireWellFormed(parser.getText());
    String member = parser.currentName();
    if (member != null && (member.endsWith("Expression") || member.equals("Statement"))) {
      int termBytes = member.equals("Statement") ? STATEMENT_TERM_BYTES : EXPRESSION_TERM_BYTES;
      for (int i = 0; i < Math.min(text.length(), MAX_STATEMENT_LENGTH); i++) {
        charge(",.:[(<=>".indexOf(text.charAt(i)) < 0 ? 0 : termBytes);
      }
    }
    return new Json.Str(text);
  }

  /** Returns whether to read the array or object that has just begun. If not, skips to its end. */
  private boolean descends(int depth) throws IOException {
    if (depth < (truncates ? TRUNCATION_DEPTH - 1 : MAX_DEPTH)) {
      return true;
    }
    int open = 1;
    while (open > 0) {
      if (!truncates || open > MAX_SKIPPED_DEPTH) {
        throw ServiceException.validation(TOO_DEEP);
      }
      JsonToken token = parser.nextToken();
      open += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
    }
    return false;
  }

  private static String requireWellFormed(String text) {
    if (!Strings.wellFormed(text)) {
      throw malformed();
    }
    return text;
  }
}
