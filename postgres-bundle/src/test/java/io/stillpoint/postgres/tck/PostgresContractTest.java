package io.stillpoint.postgres.tck;

import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.suite.BackendFeatures;
import io.stillpoint.tck.suite.BackendTck;
import io.stillpoint.tck.suite.Feature;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** Runs the TCK on PostgreSQL with the shared layout. */
@Tag("properties")
@BackendFeatures({Feature.DURABLE, Feature.OVERLAPPING, Feature.SNAPSHOTS, Feature.COORDINATION})
@Tag("ci")
class PostgresContractTest extends BackendTck {
  @Override
  public BackendUnderTest backend() throws IOException {
    return PostgresUnderTest.shared();
  }
}
