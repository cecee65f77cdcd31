package io.stillpoint.engine.access;

import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.mapOf;

import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.request.Role;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The permissions of an access key.
 *
 * @param tags these override the tags of a declared role
 * @param expires the first instant at which the key is refused
 */
public record Grant(
    String keyName, KeyRole role, Map<String, String> tags, Optional<Instant> expires) {
  public Grant {
    tags = Map.copyOf(tags);
  }

  /** Grants a built-in role, without tags or an expiry. */
  public Grant(String keyName, Role role, List<String> tablePatterns) {
    this(keyName, new KeyRole.BuiltIn(role, tablePatterns), Map.of(), Optional.empty());
  }

  boolean hasExpired(Instant now) {
    return expires.isPresent() && !now.isBefore(expires.get());
  }

  static Layout<Grant> layout(String keyName) {
    return fields ->
        new Grant(
            keyName,
            fields.inline(KeyRole::layout, Grant::role),
            fields.required("tags", mapOf(TEXT), Grant::tags),
            Optional.ofNullable(
                fields.optional("expires", ISO_TIME, grant -> grant.expires().orElse(null))));
  }
}
