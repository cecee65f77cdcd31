package io.stillpoint.engine.access;

import static io.stillpoint.engine.codec.Golden.ACCOUNT;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.day;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.codec.Golden;
import io.stillpoint.engine.deployment.masterkey.SignatureRows;
import io.stillpoint.engine.deployment.masterkey.StoredSignature;
import io.stillpoint.engine.request.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class AuthGoldenTest {

  private static StoredKey decode(Bytes stored) {
    return StoredKey.decode(new VersionedRow("key", "app", 7, stored));
  }

  @Test
  void accessKey() {
    Grant some = new Grant("app", Role.READ_ONLY, List.of("Music", "Log*"));
    assertSameBytes(
        "access-key.json",
        new StoredKey("AKID", ACCOUNT, some, day(1), Bytes.utf8("key"), 7),
        AuthGoldenTest::decode,
        StoredKey::encode);
    Grant all = new Grant("app", Role.READ_ONLY, List.of());
    assertSameBytes(
        "access-key.revoked.json",
        new StoredKey("AKID", ACCOUNT, all, day(1), Bytes.EMPTY, 7),
        AuthGoldenTest::decode,
        StoredKey::encode);
  }

  @Test
  void accessKeyWithDeclaredRole() {
    Grant grant =
        new Grant(
            "app",
            new KeyRole.Declared("SR1", "shop"),
            Map.of("b", "2", "a", "1"),
            Optional.of(day(2)));
    StoredKey key = new StoredKey("AKID", ACCOUNT, grant, day(1), Bytes.utf8("key"), 7);
    assertSameBytes("access-key.declared.json", key, AuthGoldenTest::decode, StoredKey::encode);
    assertEquals(
        """
        AKID
        000000000000
        app
        {"builtIn":false,"roleId":"SR1","role":"shop","tags":{"a":"1","b":"2"},"expires":"2026-01-02T00:00:00Z"}\
        """,
        key.associatedData().utf8());
  }

  @Test
  void damagedAccessKeyDoesNotShowItsSecret() {
    Bytes damaged = Bytes.utf8(Golden.read("access-key.json").utf8().replace("6b6579", "6b65z9"));
    assertEquals(
        "Cannot read the stored access key: the field 'secret' is not hexadecimal.",
        assertThrows(IllegalArgumentException.class, () -> decode(damaged)).getMessage());
  }

  @Test
  void signature() {
    assertSameBytes(
        "signature.json",
        new StoredSignature("c", "k", "d1", "m1", 7),
        SignatureRows.codec("c", "k", 7));
  }

  @Test
  void seenKeys() {
    Grant all = new Grant("app", Role.READ_ONLY, List.of());
    assertSameBytes(
        "seen-keys.json",
        Optional.of(List.of(new StoredKey("AKID", ACCOUNT, all, day(1), Bytes.utf8("key"), 0))),
        SeenKeys.CODEC);
  }
}
