package io.stillpoint.launcher.shell;

import io.stillpoint.launcher.error.LaunchException;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;

/** A server to which the shell sends commands. Its string form completes "the server on". */
public interface ShellTarget {
  /**
   * Runs command lines, one at a time. Any thread may close it, which ends the wait for a command.
   */
  interface Session extends Closeable {
    /** Runs a line, has the responses read, and returns the exit status. */
    int run(String line, ResponseReader responses) throws IOException, LaunchException;
  }

  /** Prints the frames of one command, and returns its exit status. */
  interface ResponseReader {
    int read(DataInputStream frames) throws IOException;
  }

  Session connect() throws LaunchException;

  /** Returns the file for the history of the interactive shell. */
  Path history();
}
