package io.stillpoint.system.kill;

import java.time.Duration;
import java.time.Instant;

/**
 * Fails the home over to a standby that lacks only about 200 ms. That usually loses no stamp, and
 * so starts no timeline. {@code StoreRollbackTest} covers a loss of the store's token in that time.
 */
class ShortFailoverIT extends FailoverCases {
  private static final Duration LAG = Duration.ofMillis(200);

  @Override
  void whileStandbyLags() throws Exception {
    Instant end = Instant.now().plus(LAG);
    Instant written;
    do {
      written = put("lost");
    } while (written.isBefore(end));
  }
}
