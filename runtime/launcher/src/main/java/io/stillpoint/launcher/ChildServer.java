package io.stillpoint.launcher;

import io.stillpoint.launcher.data.DataFolder;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * Runs an in-memory server for the JUnit extension, with the working directory as its temporary
 * data folder. It stops when its standard input ends, so it does not outlive a killed parent.
 */
final class ChildServer {
  private ChildServer() {}

  public static void main(String[] args) throws IOException {
    Path folder = Path.of("").toAbsolutePath();
    if (!folder.getFileName().toString().startsWith("stillpoint-junit-")) {
      throw new IllegalStateException(
          folder + " is not the extension's folder. It would be deleted.");
    }
    LibraryPreloader.start();
    try {
      Invocation invocation = Invocation.parse("--in-memory", "--instant-tables", "--port=0");
      new Server(invocation, LauncherOptions.DEFAULT_PROGRAM)
          .run(DataFolder.temporary(folder), address -> exitAtEndOfInput());
    } catch (LaunchException e) {
      System.err.println(e.getMessage());
      System.exit(e.status().code());
    }
  }

  private static void exitAtEndOfInput() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // The parent is gone in this case too.
    }
    System.exit(ExitStatus.OK.code());
  }
}
