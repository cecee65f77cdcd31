package io.stillpoint.tck.storage;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that only one instance at a time can open a database whose update mode is EXCLUSIVE. A
 * rejected attempt must not disturb the owner. Requires {@link BackendUnderTest#contenders}.
 */
@Tag("DDB-12")
public abstract class ExclusiveContract extends ContractTest {
  private BackendUnderTest.Contenders contenders() {
    return backendUnderTest()
        .contenders()
        .orElseThrow(
            () -> new AssertionError("ExclusiveContract requires BackendUnderTest.contenders()"));
  }

  private static void requireRejected(String id, String contender, String reason) {
    ContractAssertions.require(
        id,
        contender + " cannot open a database that is in use",
        !reason.isEmpty(),
        () -> "it opened the database");
  }

  @Test
  void rejectsSecondClassLoader() throws Exception {
    StoredTable table = createTable("Music");
    requireRejected(
        "DDB-12/one-loader",
        "another class loader of this process",
        contenders().openInAnotherLoader());
    put(table.at(), key("p", "a"), "after");
    ContractAssertions.requireEqual(
        "DDB-12/owner-keeps-serving",
        "the owner keeps serving",
        "after",
        value(table.at(), key("p", "a")));
  }

  @Test
  void rejectsOpenFromSecondProcess() throws Exception {
    requireRejected("DDB-12/one-process", "another process", contenders().openInAnotherProcess());
  }

  /**
   * File locks belong to the process, so a failed attempt in the same process could release the
   * owner's lock.
   */
  @Test
  void keepsLockAfterRejectingClassLoader() throws Exception {
    requireRejected(
        "DDB-12/one-loader",
        "another class loader of this process",
        contenders().openInAnotherLoader());
    requireRejected("DDB-12/stays-owned", "another process", contenders().openInAnotherProcess());
  }

  @Test
  void releasesDatabaseOnClose() throws Exception {
    whileClosed(
        () -> {
          try {
            ContractAssertions.requireEqual(
                "DDB-12/successor",
                "another class loader can open a closed database",
                "",
                contenders().openInAnotherLoader());
            ContractAssertions.requireEqual(
                "DDB-12/successor",
                "another process can open a closed database",
                "",
                contenders().openInAnotherProcess());
          } catch (Exception e) {
            throw new AssertionError("cannot start a second instance", e);
          }
        });
  }
}
