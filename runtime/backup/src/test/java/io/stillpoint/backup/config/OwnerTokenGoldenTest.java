package io.stillpoint.backup.config;

import static io.stillpoint.engine.codec.Golden.assertSameBytes;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class OwnerTokenGoldenTest {

  @Test
  void token() {
    assertSameBytes(
        "owner-token.json",
        new OwnerToken(1, 7, "n1", Set.of("d1"), "main", "t1", null),
        OwnerToken.CODEC);
  }

  @Test
  void tokenWithClaim() {
    assertSameBytes(
        "owner-token.claimed.json",
        new OwnerToken(1, 7, "n1", Set.of("d1"), "main", "t1", Set.of("0123456789abcdef")),
        OwnerToken.CODEC);
  }
}
