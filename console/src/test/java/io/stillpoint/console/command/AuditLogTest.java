package io.stillpoint.console.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("OPS-10")
class AuditLogTest {
  @ParameterizedTest
  @CsvSource({
    "Music --secret-key abc --json, Music --secret-key *** --json",
    "--password=abc x, --password=*** x",
    "--from https://ada:a/b@host/path, --from https://***@host/path",
    "session-tokens --to archive, session-tokens --to archive"
  })
  void masksSecrets(String arguments, String expected) {
    assertEquals(expected, AuditLog.mask(arguments));
  }
}
