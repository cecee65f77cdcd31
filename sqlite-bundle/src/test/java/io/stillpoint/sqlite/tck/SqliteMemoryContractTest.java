package io.stillpoint.sqlite.tck;

import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.suite.BackendTck;
import org.junit.jupiter.api.Tag;

/** Runs the TCK on an in-memory database. */
@Tag("properties")
@Tag("backends")
class SqliteMemoryContractTest extends BackendTck {
  @Override
  public BackendUnderTest backend() {
    return SqliteUnderTest.memory();
  }
}
