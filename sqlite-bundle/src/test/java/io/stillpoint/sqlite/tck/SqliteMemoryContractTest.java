package io.stillpoint.sqlite.tck;

import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.suite.BackendFeatures;
import io.stillpoint.tck.suite.BackendTck;
import io.stillpoint.tck.suite.Feature;
import org.junit.jupiter.api.Tag;

/** Runs the TCK on an in-memory database. */
@Tag("properties")
@Tag("backends")
@BackendFeatures({Feature.EXCLUSIVE, Feature.SNAPSHOTS, Feature.COORDINATION})
class SqliteMemoryContractTest extends BackendTck {
  @Override
  public BackendUnderTest backend() {
    return SqliteUnderTest.memory();
  }
}
