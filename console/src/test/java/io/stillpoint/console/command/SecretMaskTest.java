package io.stillpoint.console.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("OPS-10")
class SecretMaskTest {
  @ParameterizedTest
  @CsvSource({
    "Music --secret-key abc --json, Music --secret-key *** --json",
    "--password=abc x, --password=*** x",
    "--from https://ada:a/b@host/path, --from https://***@host/path",
    "https://ada:x@host?password=a, https://***@host?password=***",
    "https://ada:x@host?password=a@b, https://***",
    "password=a://b@c, password=***",
    "session-tokens --to archive, session-tokens --to archive"
  })
  void masksSecrets(String arguments, String expected) {
    assertEquals(expected, SecretMask.maskText(arguments));
  }

  @Test
  void masksShortNamesOfPassword() {
    assertEquals("pwd=*** passwd=***", SecretMask.maskArguments("pwd=a", "passwd=b"));
  }

  @Test
  void masksArgumentsThatContainSpaces() {
    assertEquals(
        "--token *** password=*** x://***@host",
        SecretMask.maskArguments("--token", "a b", "password=a b", "x://a b@host"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"://", "://@", "token", "-token", "--token ", "a=", "a", "@", " "})
  void readsEachCharacterOnlyAFewTimes(String unit) {
    String text = "--" + unit.repeat(8_000);
    AtomicLong reads = new AtomicLong();
    SecretMask.maskText(new CountedText(text, reads));
    assertTrue(reads.get() < 30L * text.length(), reads + " reads");
  }

  private record CountedText(String text, AtomicLong reads) implements CharSequence {
    @Override
    public int length() {
      return text.length();
    }

    @Override
    public char charAt(int index) {
      reads.incrementAndGet();
      return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return new CountedText(text.substring(start, end), reads);
    }

    @Override
    public String toString() {
      throw new AssertionError("The reads of a copy would not be counted");
    }
  }
}
