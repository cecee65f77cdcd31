package io.stillpoint.sqlite.tck;

import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.suite.BackendFeatures;
import io.stillpoint.tck.suite.BackendTck;
import io.stillpoint.tck.suite.Feature;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** Runs the TCK on a file database. */
@Tag("properties")
@BackendFeatures({Feature.DURABLE, Feature.EXCLUSIVE, Feature.SNAPSHOTS, Feature.COORDINATION})
@Tag("ci")
class SqliteFileContractTest extends BackendTck {
  @Override
  public BackendUnderTest backend() throws IOException {
    return SqliteUnderTest.file();
  }
}
