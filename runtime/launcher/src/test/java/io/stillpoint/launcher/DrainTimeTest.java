package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.launcher.error.LaunchException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("HA-5")
class DrainTimeTest {
  @ParameterizedTest
  @CsvSource({
    "start, http://127.0.0.1:8000, 0",
    "start, https://[::1]:8000, 0",
    "start, https://0.0.0.0:8000, 5",
    "--database=postgres://app@db/tables, http://127.0.0.1:8000, 5",
    "--dev, http://0.0.0.0:8000, 0",
    "--no-auth, http://0.0.0.0:8000, 0",
    "--drain=0, https://0.0.0.0:8000, 0",
    "--drain=30, http://127.0.0.1:8000, 30"
  })
  void drainsWhereBalancerIsLikely(String argument, String address, long seconds) throws Exception {
    assertEquals(seconds, DrainTime.of(Invocation.parse(argument)).at(address).toSeconds());
  }

  @ParameterizedTest
  @ValueSource(strings = {"--drain=-1", "--drain=5000", "stop --drain=5"})
  void rejectsInvalidOption(String line) {
    assertThrows(LaunchException.class, () -> Invocation.parse(line.split(" ", -1)));
  }
}
