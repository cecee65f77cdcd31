package io.stillpoint.engine.table.ttl;

import static io.stillpoint.engine.codec.Golden.ACCOUNT;
import static io.stillpoint.engine.codec.Golden.TABLE_ID;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class ExpiryGoldenTest {

  @Test
  void payload() {
    assertSameBytes(
        "expiry-job.json",
        new ExpiryTarget(ACCOUNT, "Music", TABLE_ID, 18),
        ExpiryTarget::decode,
        ExpiryTarget::encode);
  }
}
