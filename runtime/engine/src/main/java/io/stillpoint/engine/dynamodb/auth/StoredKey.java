package io.stillpoint.engine.dynamodb.auth;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.request.Grant;
import io.stillpoint.engine.request.Role;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An access key as the metadata store holds it, in canonical JSON under the key's name.
 *
 * @param id the access key ID
 * @param encryptedSecret the secret under the master key; empty once the key is revoked
 * @param revision the revision of the row, or 0 if not yet stored
 */
public record StoredKey(
    String id, String account, Grant grant, Instant created, Bytes encryptedSecret, long revision) {
  private static final int FORMAT = 1;

  public String name() {
    return grant.keyName();
  }

  public boolean isRevoked() {
    return encryptedSecret.isEmpty();
  }

  StoredKey withSecret(Bytes encrypted) {
    return new StoredKey(id, account, grant, created, encrypted, revision);
  }

  /** Returns what the encryption authenticates, so that editing the row cannot widen the grant. */
  Bytes associatedData() {
    return Bytes.utf8(
        String.join(
            "\n",
            id,
            account,
            name(),
            grant.role().name(),
            String.join(",", grant.tablePatterns())));
  }

  Bytes encode() {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put("format", AttributeValue.n(FORMAT));
    item.put("id", AttributeValue.s(id));
    item.put("account", AttributeValue.s(account));
    item.put("role", AttributeValue.s(grant.role().name()));
    item.put("tables", AttributeValue.s(String.join(",", grant.tablePatterns())));
    item.put("created", AttributeValue.s(Long.toString(created.getEpochSecond())));
    item.put("secret", AttributeValue.s(encryptedSecret.hex()));
    return CanonicalJson.encode(item);
  }

  /**
   * Decodes a row.
   *
   * @throws IllegalArgumentException if it is malformed or has an unsupported format
   */
  static StoredKey decode(VersionedRow row) {
    Map<String, AttributeValue> item = CanonicalJson.decodeItem(row.value());
    if (!AttributeValue.n(FORMAT).equals(item.get("format"))) {
      throw new IllegalArgumentException("its format is not supported by this version");
    }
    String tables = text(item, "tables");
    Grant grant =
        new Grant(
            row.key(),
            Role.valueOf(text(item, "role")),
            tables.isEmpty() ? List.of() : List.of(tables.split(",", -1)));
    return new StoredKey(
        text(item, "id"),
        text(item, "account"),
        grant,
        Instant.ofEpochSecond(Long.parseLong(text(item, "created"))),
        Bytes.wrap(HexFormat.of().parseHex(text(item, "secret"))),
        row.revision());
  }

  private static String text(Map<String, AttributeValue> item, String name) {
    if (item.get(name) instanceof AttributeValue.S text) {
      return text.value();
    }
    throw new IllegalArgumentException("it lacks the attribute '" + name + "'");
  }
}
