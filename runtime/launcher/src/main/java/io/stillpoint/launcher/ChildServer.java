package io.stillpoint.launcher;

import io.stillpoint.launcher.data.DataFolder;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.launcher.framework.Readiness;
import io.stillpoint.launcher.framework.SeedClient;
import io.stillpoint.launcher.framework.StartupProgress;
import io.stillpoint.launcher.log.Terminal;
import io.stillpoint.server.config.Development;
import io.stillpoint.server.config.ServerKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;

/**
 * Runs a development server for the JUnit extension, with the working directory as its temporary
 * data folder. A {@link ParentPipe} stops it when its standard input ends.
 *
 * <p>Each line of that input is a request, and gets a line of output that begins with {@value
 * #DONE}. A failure ends the process.
 *
 * <ul>
 *   <li>{@code open}, optionally with the URIs of a seed's files and folders, prepares a test. The
 *       answer has the endpoint.
 *   <li>{@code reset} removes what a test has left. The next test gets another port, so that no
 *       client of this one reaches it.
 * </ul>
 */
final class ChildServer {
  private static final String DONE = "done:";

  private final BundleContext context;
  private final SeedClient seeds;
  private String address;

  private ChildServer(String address, BundleContext context) {
    this.address = address;
    this.context = context;
    seeds = new SeedClient(context);
  }

  public static void main(String[] args) throws IOException {
    Path folder = Path.of("").toAbsolutePath();
    if (!folder.getFileName().toString().startsWith("stillpoint-junit-")) {
      throw new IllegalStateException(
          folder + " is not the extension's folder. It would be deleted.");
    }
    LibraryPreloader.start();
    BlockingQueue<String> requests = new LinkedBlockingQueue<>();
    try {
      new Server(
              Invocation.parse("--dev", "--port=0"),
              LauncherOptions.DEFAULT_PROGRAM,
              Optional.of(new ParentPipe(requests::add)))
          .run(
              DataFolder.temporary(folder),
              (address, context) -> new ChildServer(address, context).serve(requests));
    } catch (LaunchException e) {
      System.err.println(e.getMessage());
      System.exit(e.status().code());
    }
  }

  private void serve(BlockingQueue<String> requests) {
    try {
      while (true) {
        String line = requests.take();
        String[] words = line.split(" ", 2);
        if (words[0].equals("reset")) {
          reset();
        } else if (words.length > 1) {
          seeds.load(Development.decodeSeed(words[1])).forEach(ChildServer::print);
        }
        System.out.println(DONE + address);
      }
    } catch (LaunchException | BundleException | InterruptedException e) {
      System.err.println(e.getMessage());
      System.exit(ExitStatus.FAILED.code());
    }
  }

  private void reset() throws BundleException, LaunchException, InterruptedException {
    Bundle http =
        Stream.of(context.getBundles())
            .filter(bundle -> "io.stillpoint.http".equals(bundle.getSymbolicName()))
            .findAny()
            .orElseThrow();
    http.stop(Bundle.STOP_TRANSIENT);
    if (seeds.hasLastingState()) {
      // The parent starts another server.
      System.exit(ExitStatus.OK.code());
    }
    seeds.reset();
    http.start(Bundle.START_TRANSIENT);
    address =
        Readiness.await(
            context,
            ServerKeys.HOME.defaultValue(),
            new StartupProgress(Optional.empty(), ChildServer::print));
  }

  private static void print(Terminal.Line line) {
    System.err.println(line.text());
  }
}
