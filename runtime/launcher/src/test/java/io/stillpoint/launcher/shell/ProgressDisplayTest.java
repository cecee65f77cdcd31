package io.stillpoint.launcher.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what the shell's client writes for a command's progress. */
@Tag("OPS-3")
class ProgressDisplayTest {
  private static String shown(boolean terminal) throws IOException {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    ProgressDisplay display = new ProgressDisplay(err, terminal);
    display.show(-1, "waiting\nfor a slot");
    display.show(25, "copying");
    display.clear();
    display.clear();
    return err.toString(StandardCharsets.UTF_8);
  }

  @Test
  void redrawsOneLineOnTerminalAndErasesIt() throws IOException {
    assertEquals(
        "<erase>waiting for a slot <erase>[##--------] copying <erase>",
        shown(true).replace("\r\033[K", "<erase>").replaceAll("\033\\[\\?7[lh]", ""));
  }

  @Test
  void printsPlainLinesElsewhere() throws IOException {
    assertEquals("waiting for a slot\ncopying\n", shown(false));
  }

  @Test
  void printsAnUnchangedLineOnce() throws IOException {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    ProgressDisplay display = new ProgressDisplay(err, false);
    display.show(0, "waiting for the canary");
    display.show(0, "waiting for the canary");
    assertEquals("waiting for the canary\n", err.toString(StandardCharsets.UTF_8));
  }
}
