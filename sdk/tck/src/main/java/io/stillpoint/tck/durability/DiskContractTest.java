package io.stillpoint.tck.durability;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.violation;

import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.Model;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Base class of the contracts that run an embedded database on a simulated {@link Disk}. */
@Tag("DDB-12")
@Tag(Contracts.FULL)
public abstract class DiskContractTest extends ContractTest {
  /** The key of the fact that says that the table {@link Script#DOOMED} exists. */
  private static final String DOOMED_EXISTS = "Doomed record";

  Disk disk;

  /**
   * A copy of the database's folder as a crash would leave it, and what a backend may recover from
   * it. A state is a map of {@link Facts}, with one fact for each table and entry.
   *
   * @param id the ID of the assertion
   * @param image the name under which the {@link Disk} has saved the copy
   * @param scope the prefix of the keys of the facts to compare; empty for all
   * @param allowed one state, or those before and after the call that the crash interrupted
   */
  record Crash(
      String id, String rule, String image, String scope, List<Map<String, String>> allowed)
      implements Serializable {}

  /** What the child process does. */
  @FunctionalInterface
  interface Scenario extends Serializable {
    void run(BackendUnderTest.Opener opener, Disk disk, List<Crash> crashes) throws Exception;
  }

  @BeforeEach
  void compileDisk(@TempDir Path work) throws Exception {
    Optional<Path> folder = backendUnderTest().folder();
    requireObservable(folder.isPresent(), "the syncs and disk errors of a database server");
    try (Stream<Path> files = Files.walk(folder.get())) {
      require(
          "DDB-12/folder",
          "folder() holds the database",
          files.anyMatch(Files::isRegularFile),
          () -> "no file");
    }
    disk = Disk.compile(folder.get(), work);
  }

  /**
   * Runs each scenario in a child process, which is then killed, and recovers from their crashes.
   */
  final void recoverFrom(Scenario... scenarios) throws IOException {
    BackendUnderTest.Opener opener = backendUnderTest().opener();
    Disk simulated = disk;
    whileClosed(() -> {
      List<Crash> saved = new ArrayList<>();
      for (Scenario scenario : scenarios) {
        saved.addAll(
            disk.run(() -> {
              List<Crash> crashes = new CopyOnWriteArrayList<>();
              scenario.run(opener, simulated, crashes);
              return crashes;
            }));
      }
      requireObservable(disk.sawWrites(), "the database's writes, which bypass the C library");
      for (Crash crash : saved) {
        disk.restore(crash.image());
        recover(crash);
      }
    });
  }

  private void recover(Crash crash) {
    try (BackendUnderTest.Instance recovered = backendUnderTest().open()) {
      Map<String, String> facts = Script.observe(recovered);
      boolean recoveredDeletion =
          crash.scope().isEmpty()
              && crash.allowed().get(0).containsKey(DOOMED_EXISTS)
              && !facts.containsKey(DOOMED_EXISTS);
      if (recoveredDeletion) {
        // The deletion of the table must have taken its entries too. Any that have outlived it
        // show only when its ID is used again. The new table itself is no part of the comparison.
        new Model(recovered::storage).create(Script.DOOMED, "Doomed", 1000);
        facts = Script.observe(recovered);
        facts.remove(DOOMED_EXISTS);
      }
      Map<String, String> actual = facts;
      actual.keySet().removeIf(key -> !key.startsWith(crash.scope()));
      require(
          crash.id(),
          crash.rule(),
          crash.allowed().contains(actual),
          () ->
              crash.allowed().stream()
                  .map(state -> Facts.difference(state, actual))
                  .collect(Collectors.joining("; or ")));
    } catch (IOException | RuntimeException e) {
      throw violation(crash.id(), crash.rule(), "the database does not recover: " + e, e);
    }
  }
}
