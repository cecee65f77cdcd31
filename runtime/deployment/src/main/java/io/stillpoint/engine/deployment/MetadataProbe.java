package io.stillpoint.engine.deployment;

import static io.stillpoint.engine.backend.probe.WrongAnswerException.require;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.probe.WrongAnswerException;
import java.util.List;
import java.util.UUID;

/** Tests the rows of a metadata store that a backend supplies, under a random key. */
record MetadataProbe(Rows rows, Deadline deadline) implements Runnable {
  private static final MetadataCollection COLLECTION = MetadataCollection.PROBES;
  private static final Bytes FIRST = Bytes.utf8("first");
  private static final Bytes SECOND = Bytes.wrap(new byte[] {0, -1, 'a', 0});

  @Override
  public void run() {
    String prefix = UUID.randomUUID().toString();
    String key = prefix + "/row";
    long first = rows.create(COLLECTION, key, FIRST, deadline).revision();
    VersionedRow second = rows.update(COLLECTION, key, first, SECOND, deadline);
    requireRefused(() -> rows.create(COLLECTION, key, FIRST, deadline));
    requireRefused(() -> rows.update(COLLECTION, key, first, FIRST, deadline));
    requireRefused(() -> rows.delete(COLLECTION, key, first, deadline));
    require(
        second.value().equals(SECOND)
            && rows.list(COLLECTION, prefix, 1, deadline).equals(List.of(second)),
        "a row was not listed as it was written");
    rows.delete(COLLECTION, key, second.revision(), deadline);
    require(rows.get(COLLECTION, key, deadline).isEmpty(), "a deleted row was still there");
  }

  private static void requireRefused(Runnable change) {
    try {
      change.run();
    } catch (StaleRevisionException expected) {
      return;
    }
    throw new WrongAnswerException("a row was changed although its condition did not hold");
  }
}
