package io.stillpoint.tck.storage;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Isolated;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that only one instance at a time can open a database whose update mode is EXCLUSIVE. A
 * rejected attempt must not disturb the owner.
 */
@Tag("DDB-12")
public abstract class ExclusiveContract extends ContractTest {
  /** Returns a task that yields the failure to open the database, if any, and then its cause. */
  private Isolated.Task<List<String>> attempt() {
    BackendUnderTest.Opener opener = backendUnderTest().opener();
    return () -> {
      BackendUnderTest.Instance opened;
      try {
        opened = opener.open();
      } catch (IOException | RuntimeException | AssertionError | LinkageError e) {
        return Stream.of(e, e.getCause())
            .filter(Objects::nonNull)
            .map(Throwable::toString)
            .toList();
      }
      // Outside the try: a failure to close is no rejection.
      opened.close();
      return List.of();
    };
  }

  private static void requireRejected(String id, String contender, List<String> failures) {
    ContractAssertions.require(
        id,
        contender + " cannot open a database that is in use",
        !failures.isEmpty(),
        () -> "it opened the database");
  }

  private static void requireOpened(String successor, List<String> failures) {
    ContractAssertions.require(
        "DDB-12/successor",
        successor + " can open a closed database",
        failures.isEmpty(),
        () -> String.join(", caused by ", failures));
  }

  @Test
  void rejectsSecondClassLoader() throws Exception {
    StoredTable table = createTable("Music");
    requireRejected(
        "DDB-12/one-loader",
        "another class loader of this process",
        Isolated.inClassLoader(attempt()));
    put(table.at(), key("p", "a"), "after");
    ContractAssertions.requireEqual(
        "DDB-12/owner-keeps-serving",
        "the owner keeps serving",
        "after",
        value(table.at(), key("p", "a")));
  }

  @Test
  void rejectsOpenFromSecondProcess() throws Exception {
    Set<String> properties = propertiesWhileClosed();
    requireRejected(
        "DDB-12/one-process",
        "another process",
        Isolated.inProcess(Map.of(), properties, attempt()));
  }

  /**
   * File locks belong to the process, so a failed attempt in the same process could release the
   * owner's lock.
   */
  @Test
  void keepsLockAfterRejectingClassLoader() throws Exception {
    Set<String> properties = propertiesWhileClosed();
    requireRejected(
        "DDB-12/one-loader",
        "another class loader of this process",
        Isolated.inClassLoader(attempt()));
    requireRejected(
        "DDB-12/stays-owned",
        "another process",
        Isolated.inProcess(Map.of(), properties, attempt()));
  }

  /**
   * A backend may note its ownership in a system property. A child that inherited it would be
   * rejected without any lock.
   */
  private Set<String> propertiesWhileClosed() throws Exception {
    Set<String> names = new HashSet<>();
    whileClosed(() -> names.addAll(System.getProperties().stringPropertyNames()));
    return names;
  }

  @Test
  void releasesDatabaseOnClose() throws Exception {
    whileClosed(() -> {
      requireOpened("another class loader", Isolated.inClassLoader(attempt()));
      requireOpened("another process", Isolated.inProcess(Map.of(), attempt()));
    });
  }
}
