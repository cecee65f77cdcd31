package io.stillpoint.launcher.shell;

import io.stillpoint.launcher.error.LaunchException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The server of a data folder on this machine.
 *
 * @param directory the folder against which the server resolves the paths in commands
 */
public record LocalServer(Path data, String directory) implements ShellTarget {
  public LocalServer(Path data) {
    this(data, System.getProperty("user.dir"));
  }

  @Override
  public Session connect() throws LaunchException {
    SocketChannel channel = ServerConnection.connect(data);
    return new SocketSession(
        channel,
        new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel))),
        directory);
  }

  @Override
  public Path history() {
    return data.resolve("run/shell.history");
  }

  @Override
  public String toString() {
    return data.toString();
  }

  private record SocketSession(SocketChannel channel, DataInputStream in, String directory)
      implements Session {
    @Override
    public int run(String line, ResponseReader responses) throws IOException {
      // A line break in the name would begin a command.
      String header = directory.matches("\\P{Cntrl}*") ? "#directory " + directory + "\n" : "";
      byte[] text = (header + line).getBytes(StandardCharsets.UTF_8);
      ByteBuffer frame = ByteBuffer.allocate(1 + Integer.BYTES + text.length);
      frame.put((byte) 'C').putInt(text.length).put(text).flip();
      try {
        while (frame.hasRemaining()) {
          channel.write(frame);
        }
      } catch (IOException e) {
        // A server that rejects a connection sends the reason and closes without reading.
        try {
          return responses.read(in);
        } catch (IOException noResponse) {
          throw e;
        }
      }
      return responses.read(in);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
