package io.stillpoint.tck.storage;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.tck.snapshot.ContractAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A database with one owner, as {@code stillpoint.updateMode} EXCLUSIVE declares: whoever opens it
 * beside the owner is refused and takes nothing from it, and it is free when the owner has closed.
 * For backends that have {@link BackendUnderTest#rivals}.
 */
@Tag("DDB-12")
public abstract class ExclusiveContract extends ContractTest {
  private BackendUnderTest.Rivals rivals() {
    return backendUnderTest()
        .rivals()
        .orElseThrow(() -> new AssertionError("an exclusive backend says who its rivals are"));
  }

  private static void requireRefused(String id, String who, String refusal) {
    ContractAssertions.require(
        id,
        who + " is refused a database that has an owner",
        !refusal.isEmpty(),
        () -> "it serves");
  }

  @Test
  void anotherClassLoaderIsRefused() throws Exception {
    StoredTable table = createTable("Music");
    requireRefused(
        "DDB-12/one-loader", "another class loader of this process", rivals().inAnotherLoader());
    put(table.at(), key("p", "a"), "after");
    ContractAssertions.requireEqual(
        "DDB-12/owner-serves-on",
        "the owner goes on as if nobody had come",
        "after",
        value(table.at(), key("p", "a")));
  }

  @Test
  void anotherProcessIsRefused() throws Exception {
    requireRefused("DDB-12/one-process", "another process", rivals().inAnotherProcess());
  }

  /** A refused opening must not drop what keeps others out: locks of a file are a process's. */
  @Test
  void anotherProcessIsRefusedAlsoAfterAClassLoaderWas() throws Exception {
    requireRefused(
        "DDB-12/one-loader", "another class loader of this process", rivals().inAnotherLoader());
    requireRefused("DDB-12/stays-owned", "another process", rivals().inAnotherProcess());
  }

  @Test
  void itIsFreeWhenItsOwnerHasClosed() throws Exception {
    whileClosed(
        () -> {
          try {
            ContractAssertions.requireEqual(
                "DDB-12/successor",
                "a database that nobody has open is free for another class loader",
                "",
                rivals().inAnotherLoader());
            ContractAssertions.requireEqual(
                "DDB-12/successor", "and for another process", "", rivals().inAnotherProcess());
          } catch (Exception e) {
            throw new AssertionError("no rival could be made", e);
          }
        });
  }
}
