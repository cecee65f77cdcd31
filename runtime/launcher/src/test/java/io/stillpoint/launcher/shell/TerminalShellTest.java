package io.stillpoint.launcher.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests Ctrl-C handling against a stub server. */
@Tag("OPS-1")
@Timeout(60)
class TerminalShellTest {
  @TempDir Path data;

  /** Responds to every command with its output and exit status in a single write. */
  private static void serve(ServerSocketChannel server) {
    try {
      while (true) {
        try (SocketChannel client = server.accept()) {
          while (client.read(ByteBuffer.allocate(1024)) > 0) {
            client.write(
                ByteBuffer.allocate(15)
                    .put((byte) 'O')
                    .putInt(1)
                    .put((byte) '.')
                    .put((byte) 'X')
                    .putInt(4)
                    .putInt(7)
                    .flip());
          }
        }
      }
    } catch (IOException e) {
      // The test has ended.
    }
  }

  @Test
  void reconnectsWhenCtrlCRacesWithCompletion() throws Exception {
    Path run = Files.createDirectory(data.resolve("run"));
    PrintStream out = System.out;
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        Terminal terminal =
            new DumbTerminal(new ByteArrayInputStream(new byte[0]), new ByteArrayOutputStream())) {
      server.bind(UnixDomainSocketAddress.of(run.resolve("shell.sock")));
      Thread serving = new Thread(() -> serve(server), "server");
      serving.start();
      System.setOut(new PrintStream(new Interrupting(terminal), true));
      TerminalShell shell = new TerminalShell(new LocalServer(data), terminal);
      assertEquals(7, shell.run("first"), "the exit status had already arrived");
      assertEquals(7, shell.run("second"), "the next command runs");
    } finally {
      System.setOut(out);
    }
  }

  /** Simulates Ctrl-C as soon as output appears. */
  private static final class Interrupting extends OutputStream {
    private final Terminal terminal;

    Interrupting(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public void write(int b) {
      terminal.raise(Terminal.Signal.INT);
    }
  }
}
