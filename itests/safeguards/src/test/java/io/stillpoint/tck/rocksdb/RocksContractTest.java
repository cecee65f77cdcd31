package io.stillpoint.tck.rocksdb;

import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Folders;
import io.stillpoint.tck.harness.PreviousVersion;
import io.stillpoint.tck.harness.SnapshotBehavior;
import io.stillpoint.tck.suite.BackendTck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

/** Shows that the backend of the RocksDB mutants passes the TCK when it has no defect. */
@Tag("slow")
class RocksContractTest extends BackendTck {
  @Override
  public BackendUnderTest backend() throws IOException {
    return new RocksUnderTest(Files.createTempDirectory("stillpoint-tck").toString());
  }

  private record RocksUnderTest(String path) implements BackendUnderTest {
    @Override
    public String name() {
      return "RocksDB, a test fixture";
    }

    @Override
    public Map<String, ?> properties() {
      return RocksStore.BACKEND.properties(RocksInstance.settings(Path.of(path)));
    }

    @Override
    public Instance open() throws IOException {
      return opener().open();
    }

    @Override
    public Opener opener() {
      String folder = path;
      return () -> new RocksInstance(Path.of(folder));
    }

    @Override
    public boolean compact(Instance instance) throws IOException {
      ((RocksInstance) instance).compact();
      return true;
    }

    @Override
    public Optional<Path> folder() {
      return Optional.of(Path.of(path));
    }

    @Override
    public Optional<PreviousVersion> previousVersion() {
      return Optional.of(new Unmutated(Path.of(path)));
    }

    @Override
    public SnapshotBehavior snapshotBehavior() {
      return SnapshotBehavior.builder().keyOrdered().build();
    }

    @Override
    public void close() throws IOException {
      Folders.delete(Path.of(path));
    }
  }

  /** The previous version of a mutant is the backend as the TCK's own class loader has it. */
  private record Unmutated(Path folder) implements PreviousVersion {
    @Override
    public BackendUnderTest.Instance open() throws IOException {
      try {
        Class<?> original =
            BackendTck.class.getClassLoader().loadClass(RocksInstance.class.getName());
        var constructor = original.getDeclaredConstructor(Path.class);
        constructor.setAccessible(true);
        return (BackendUnderTest.Instance) constructor.newInstance(folder);
      } catch (ReflectiveOperationException e) {
        throw new IOException(e);
      }
    }

    @Override
    public boolean hasSameSchema() {
      return true;
    }
  }
}
