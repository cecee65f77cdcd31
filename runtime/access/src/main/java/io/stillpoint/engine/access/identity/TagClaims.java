package io.stillpoint.engine.access.identity;

import static io.stillpoint.engine.access.identity.RefusedTokenException.invalid;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads a token's session tags, in the nested and the flattened format of
 * https://docs.aws.amazon.com/IAM/latest/UserGuide/id_session-tags.html. A malformed tag refuses
 * the token, because a Deny may depend on the tag.
 */
final class TagClaims {
  private static final String NESTED = "https://aws.amazon.com/tags";
  private static final String FLATTENED = NESTED + "/principal_tags/";

  private TagClaims() {}

  static Map<String, String> read(Map<String, Object> claims) throws RefusedTokenException {
    Map<String, String> tags = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (var tag : object(object(claims.get(NESTED)).get("principal_tags")).entrySet()) {
      add(tags, tag.getKey().toString(), tag.getValue());
    }
    for (var claim : claims.entrySet()) {
      if (claim.getKey().startsWith(FLATTENED)) {
        add(tags, claim.getKey().substring(FLATTENED.length()), claim.getValue());
      }
    }
    return Map.copyOf(tags);
  }

  private static Map<?, ?> object(@Nullable Object claim) throws RefusedTokenException {
    if (Objects.requireNonNullElse(claim, Map.of()) instanceof Map<?, ?> members) {
      return members;
    }
    throw invalid("The token's session tags are not a JSON object.");
  }

  private static void add(Map<String, String> tags, String key, @Nullable Object claim)
      throws RefusedTokenException {
    Object single = claim instanceof List<?> values && values.size() == 1 ? values.get(0) : claim;
    if (!(single instanceof String value)) {
      throw invalid("Each of the token's session tags must have one string as its value.");
    }
    if (tags.put(key, value) != null) {
      throw invalid("Two of the token's session tags have the same key, ignoring case.");
    }
  }
}
