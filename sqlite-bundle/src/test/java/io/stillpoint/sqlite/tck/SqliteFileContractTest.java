package io.stillpoint.sqlite.tck;

import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.suite.BackendTck;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** Runs the TCK on a file database. */
@Tag("properties")
class SqliteFileContractTest extends BackendTck {
  @Override
  public BackendUnderTest backend() throws IOException {
    return SqliteUnderTest.file();
  }
}
