package io.stillpoint.engine.backend.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.admin.CompatibilityResult;
import io.stillpoint.engine.testing.TestBackend;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("RT-3")
class CompatibilityCheckTest {
  private final TestBackend good = TestBackend.inMemory();

  /** Starts at the system time, which a backend stores as the revision of an altered table. */
  private Instant now = Instant.now();

  @AfterEach
  void stop() {
    good.close();
  }

  @ParameterizedTest
  @EnumSource
  void rejectsDefectAndThenAcceptsCorrection(Defect defect) {
    assertEquals(CompatibilityResult.passed(), runAll(good));
    Optional<StoredTable> written = probeTable();
    assertInstanceOf(CompatibilityResult.Failed.class, runAll(defect.plantIn(good)));
    assertEquals(CompatibilityResult.passed(), runAll(good));
    assertEquals(written, probeTable());
  }

  @ParameterizedTest
  @EnumSource
  void defectiveFirstVersionDoesNotBlockItsCorrection(Defect defect) {
    assertInstanceOf(CompatibilityResult.Failed.class, runAll(defect.plantIn(good)));
    assertEquals(CompatibilityResult.passed(), runAll(good));
  }

  @Test
  void replacesSpoiledDraft() {
    TestBackend interrupted =
        Defect.RECODES_LOADS
            .plantIn(good)
            .around(
                "load",
                (arguments, real) -> {
                  real.get();
                  throw new TransientException("The database has gone.");
                });
    assertInstanceOf(CompatibilityResult.Incomplete.class, runAll(interrupted));
    assertEquals(CompatibilityResult.passed(), runAll(good));
  }

  @Test
  void passesIfAnotherServerSealsTheTableFirst() {
    assertEquals(
        CompatibilityResult.passed(), runAll(good.before("load", deadline -> runAll(good))));
  }

  @Test
  void hangingBackendProvesNothing() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    TestBackend hanging = good.before("describe", deadline -> end.join());
    assertInstanceOf(CompatibilityResult.Incomplete.class, runAll(hanging, Duration.ofMillis(50)));
    end.complete(null);
  }

  @Test
  void removesAbandonedTablesAndItsOwnEntries() {
    runAll(Defect.KEEPS_DELETED_TABLES.plantIn(good));
    now = now.plus(Duration.ofHours(2));
    runAll(good);
    List<StoredTable> left =
        good.tables().stream().filter(table -> table.state() == TableState.LIVE).toList();
    assertEquals(
        List.of(ProbeTables.REFERENCE, ProbeTables.SCRATCH),
        left.stream().map(StoredTable::name).toList());
    assertEquals(0, good.storage().measure(left.get(1).at(), Spaces.ITEMS, deadline()).entries());
  }

  @Test
  void contentOfProbeTableNeverChanges() {
    Bytes content =
        Stream.concat(Stream.of(Spaces.ITEMS, ProbeData.INDEX), ProbeData.PLAIN_SPACES.stream())
            .flatMap(space -> ProbeData.entries(space).stream())
            .map(
                entry -> entry.key().joined().concat(entry.writeId().bytes()).concat(entry.value()))
            .reduce(ProbeTables.DRAFT.concat(ProbeTables.SEALED), Bytes::concat);
    assertEquals(
        "probe-1 aef7f1afab3cb3f299e57af2c3d1f96b366de2426f1977f42faba395d502972c",
        ProbeTables.REFERENCE + " " + content.sha256().hex(),
        "Databases hold this content. Other content needs another table name.");
  }

  private Optional<StoredTable> probeTable() {
    return good.storage().describe(ProbeTables.id(ProbeTables.REFERENCE), deadline());
  }

  private CompatibilityResult runAll(TestBackend version) {
    return runAll(version, Duration.ofMinutes(1));
  }

  private CompatibilityResult runAll(TestBackend version, Duration timeout) {
    now = now.plusSeconds(1);
    CompatibilityCheck.Subject subject =
        new CompatibilityCheck.Subject(version.storage(), version.snapshots(), ScanOrder.KEY, 8);
    return new CompatibilityCheck(subject, true, now, Deadline.after(timeout)).runAll(List.of());
  }

  private static Deadline deadline() {
    return Deadline.after(Duration.ofMinutes(1));
  }
}
