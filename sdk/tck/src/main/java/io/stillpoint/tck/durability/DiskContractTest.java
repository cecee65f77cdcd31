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
  Disk disk;

  /**
   * An image, and the states that a backend may recover from it.
   *
   * @param id the ID of the assertion
   * @param scope the prefix of the {@link Facts} to compare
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
    whileClosed(
        () -> {
          List<Crash> saved = new ArrayList<>();
          for (Scenario scenario : scenarios) {
            saved.addAll(
                disk.run(
                    () -> {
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
      if (crash.scope().isEmpty()
          && !facts.containsKey("Doomed record")
          && crash.allowed().get(0).containsKey("Doomed record")) {
        // Entries that have outlived their table show when its ID is used again.
        new Model(recovered::storage).create(Script.DOOMED, "Doomed", 1000);
        facts = Script.observe(recovered);
        facts.remove("Doomed record");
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
