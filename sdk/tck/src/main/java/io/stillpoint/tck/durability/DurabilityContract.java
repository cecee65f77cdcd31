package io.stillpoint.tck.durability;

import static io.stillpoint.tck.harness.ContractAssertions.require;

import io.stillpoint.tck.durability.Script.Call;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.Isolated;
import io.stillpoint.tck.harness.Model;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies that every kind of acknowledged call survives a restart, and a kill of the process. */
@Tag("DDB-12")
@Tag(Contracts.FULL)
public abstract class DurabilityContract extends ContractTest {
  @Test
  void keepsEveryCallAcrossRestart() throws IOException {
    Script script = new Script(this::instance);
    for (Call call : Call.values()) {
      script.run(call);
      // A restart would invalidate the claim that the next calls use.
      if (!EnumSet.range(Call.CLAIM_JOB, Call.CANCEL_JOB).contains(call)) {
        Map<String, String> expected = script.expected();
        reopen();
        requireStored("DDB-12/restart", "a restart after " + call, expected);
      }
    }
  }

  /**
   * Kills directly after each kind of call, because a later call might write out an earlier one.
   */
  @ParameterizedTest
  @EnumSource(
      names = {
        "JOIN",
        "CREATE",
        "PUT",
        "BATCH",
        "DELETE",
        "PUT_WITH_CHECK",
        "LOCKED_COMMIT",
        "LOAD",
        "LOAD_ITEMS",
        "ALTER",
        "DELETE_TABLE",
        "COMPLETE_JOB",
        "LARGE_LOAD_ITEMS",
        "LARGE_LOAD"
      })
  void keepsCallWhenKilled(Call last) throws Exception {
    BackendUnderTest.Opener opener = backendUnderTest().opener();
    Map<String, String> expected = new TreeMap<>();
    whileClosed(() ->
        expected.putAll(
            Isolated.inProcess(
                Map.of(),
                () -> {
                  BackendUnderTest.Instance child = opener.open();
                  Script script = new Script(() -> child);
                  EnumSet.range(Call.JOIN, last).forEach(script::run);
                  return script.expected();
                })));
    requireStored("DDB-12/kill", "a kill after " + last, expected);
  }

  @Test
  void confirmsFlush() {
    requireObservable(
        storage().flush(Model.deadline()), "flush(), without which swap:finish needs --force");
  }

  private void requireStored(String id, String event, Map<String, String> expected) {
    Map<String, String> actual = Script.observe(instance());
    require(
        id,
        "every acknowledged call survives " + event,
        actual.equals(expected),
        () -> Facts.difference(expected, actual));
  }
}
