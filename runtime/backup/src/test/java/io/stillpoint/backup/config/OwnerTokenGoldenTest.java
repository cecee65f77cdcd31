package io.stillpoint.backup.config;

import static io.stillpoint.engine.codec.Golden.assertSameBytes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class OwnerTokenGoldenTest {

  @Test
  void token() {
    assertSameBytes("owner-token.json", new StoreOwner.Token(7, "n1"), StoreOwner.Token.CODEC);
  }
}
