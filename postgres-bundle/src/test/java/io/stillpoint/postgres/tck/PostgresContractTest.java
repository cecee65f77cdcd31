package io.stillpoint.postgres.tck;

import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.suite.BackendTck;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** Runs the TCK on PostgreSQL with the shared layout. */
@Tag("properties")
class PostgresContractTest extends BackendTck {
  @Override
  public BackendUnderTest backend() throws IOException {
    return PostgresUnderTest.shared();
  }
}
