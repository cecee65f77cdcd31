package io.stillpoint.postgres.tck;

import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.storage.CommitContract;
import java.io.IOException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The contracts that the default build runs on PostgreSQL. */
@Tag("sample")
class PostgresSampleTest implements BackendSource {
  @Override
  public BackendUnderTest backend() throws IOException {
    return PostgresUnderTest.shared();
  }

  @Nested
  class Commits extends CommitContract {}
}
