package io.stillpoint.launcher.shell;

import io.stillpoint.launcher.data.FolderLock;
import io.stillpoint.launcher.data.LeftoverFolders;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Implements {@code stop}: sends SIGTERM to the holder of the data folder's lock and waits for it
 * to exit. It does not use the shell, so it also works during startup. Windows has no such signal,
 * so there it sends {@code server:stop}.
 */
public final class StopCommand {
  /** Longer than the server's own shutdown timeout. The time of a drain is added. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private StopCommand() {}

  /**
   * Stops the server of a data folder and returns exit status 0.
   *
   * @throws LaunchException if no server is running or it does not exit
   */
  public static int run(Path data, PrintStream out) throws LaunchException {
    FolderLock.Holder holder = holderOf(data).orElseThrow(() -> ServerConnection.noServer(data));
    ProcessHandle process =
        holder
            .process()
            .orElseThrow(() ->
                failed(
                    "the server on "
                        + data
                        + " is process "
                        + holder.pid()
                        + ", which cannot be seen from here (another container?). Run"
                        + " 'server:stop' in its shell, or stop it where it was started."));
    if (!Platform.isPosix()) {
      requestStop(new LocalServer(data));
    } else if (!process.destroy()) {
      throw failed("no permission to stop process " + holder.pid());
    }
    if (!exitsWithin(process, TIMEOUT)) {
      Duration drain = holderOf(data).map(FolderLock.Holder::drain).orElse(TIMEOUT);
      if (!exitsWithin(process, drain)) {
        throw failed(
            "process "
                + holder.pid()
                + " was asked to stop but is still running after "
                + TIMEOUT.plus(drain).toSeconds()
                + " s");
      }
    }
    if (!Platform.isPosix()) {
      LeftoverFolders.deleteIfAbandoned(data);
    }
    out.println("Stopped the server on " + data + ".");
    return ExitStatus.OK.code();
  }

  private static void requestStop(LocalServer server) throws LaunchException {
    try (ShellClient client = ShellClient.connect(server)) {
      if (client.run("server:stop") != ExitStatus.OK.code()) {
        throw failed("the server on " + server + " refused to stop");
      }
    } catch (IOException e) {
      // A stopping server may close the connection first. The caller checks that it exits.
    }
  }

  private static Optional<FolderLock.Holder> holderOf(Path data) throws LaunchException {
    try {
      return FolderLock.holder(data.resolve("run"));
    } catch (IOException e) {
      throw failed("cannot read " + data + ": " + e.getMessage());
    }
  }

  private static boolean exitsWithin(ProcessHandle process, Duration time) throws LaunchException {
    try {
      process.onExit().get(time.toSeconds(), TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException | ExecutionException e) {
      throw failed("interrupted while process " + process.pid() + " was stopping");
    }
  }

  private static LaunchException failed(String message) {
    return new LaunchException(ExitStatus.FAILED, message);
  }
}
