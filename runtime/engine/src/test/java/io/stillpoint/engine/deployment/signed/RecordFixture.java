package io.stillpoint.engine.deployment.signed;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.access.KeyRing;
import io.stillpoint.engine.access.TestKeys;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.Remedies;
import io.stillpoint.engine.testing.TestBackend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Several servers on one metadata store, which a test can restore and alter. */
public abstract class RecordFixture {
  private static final List<MetadataCollection> COLLECTIONS =
      List.of(RecordRows.COLLECTION, MetadataCollection.SIGNATURES);

  @TempDir protected Path folders;
  protected final TestBackend backend = TestBackend.inMemory();
  protected final TestEngine engine = TestEngine.on(backend);
  protected final Metadata metadata = engine.deployment.metadata;

  @AfterEach
  protected void close() {
    engine.close();
    backend.close();
  }

  /** Starts or restarts a server. */
  protected DeploymentStore server(String name) throws IOException {
    return TestKeys.records(ring(name));
  }

  protected KeyRing ring(String name) throws IOException {
    Path folder = Files.createDirectories(folders.resolve(name));
    Files.writeString(folder.resolve("master.key"), "m".repeat(32));
    return TestKeys.ring(engine.deployment, folder);
  }

  protected Runnable backUp() {
    Map<MetadataCollection, List<VersionedRow>> dump = new HashMap<>();
    COLLECTIONS.forEach(each -> dump.put(each, metadata.list(each, "", row -> row)));
    return () ->
        dump.forEach((collection, rows) -> {
          metadata
              .list(collection, "", VersionedRow::key)
              .forEach(key -> metadata.delete(collection, key));
          rows.forEach(row -> metadata.add(collection, row.key(), row.value()));
        });
  }

  protected String row() {
    return metadata.get(RecordRows.COLLECTION, RecordRows.KEY).orElseThrow().value().utf8();
  }

  protected void forge(String name, String replacement) {
    metadata.put(
        RecordRows.COLLECTION,
        RecordRows.KEY,
        Bytes.utf8(row().replace("\"" + name + "\"", "\"" + replacement + "\"")));
  }

  protected static List<String> offered(DeploymentStore server) {
    return Remedies.offered(new RecordFindings(server));
  }

  protected static void choose(DeploymentStore server, String remedy) {
    FindingSource source = new RecordFindings(server);
    Remedies.apply(source, source.findings().get(0).subject(), remedy);
  }
}
