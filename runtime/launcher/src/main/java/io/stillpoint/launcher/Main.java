package io.stillpoint.launcher;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.launcher.log.Terminal;
import io.stillpoint.launcher.shell.LocalServer;
import io.stillpoint.launcher.shell.RemoteServer;
import io.stillpoint.launcher.shell.ShellClient;
import io.stillpoint.launcher.shell.StopCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The Java entry point of {@code bin/stillpoint}, for the server and its clients. */
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    // The script sets this for a server, so that preloading overlaps the parsing of the arguments.
    if (Boolean.getBoolean("stillpoint.preload")) {
      LibraryPreloader.start();
    }
    int status;
    try {
      status =
          args.length > 0 && args[0].split("=", 2)[0].equals("--url")
              ? runRemotely(args)
              : run(EnvironmentOptions.parse(System.getenv(), args));
    } catch (LaunchException e) {
      Terminal terminal = new Terminal(System.out, System.err);
      terminal.warn("stillpoint: " + e.getMessage());
      terminal.flush(Duration.ofSeconds(1));
      status = e.status().code();
    } catch (RuntimeException | Error e) {
      // Exit explicitly: server threads would keep the process alive without its lock and log.
      e.printStackTrace();
      status = ExitStatus.FAILED.code();
    }
    System.exit(status);
  }

  /**
   * Runs a command line that begins with {@code --url}. Later ones belong to the server's command.
   */
  private static int runRemotely(String[] args) throws LaunchException {
    List<String> words = new ArrayList<>(List.of(args[0].split("=", 2)));
    words.addAll(List.of(args).subList(1, args.length));
    RemoteServer server = new RemoteServer(words.size() > 1 ? words.get(1) : "", System.getenv());
    List<String> command = words.subList(2, words.size());
    if (command.isEmpty() || command.equals(List.of("shell"))) {
      return ShellClient.interactive(server);
    }
    return ShellClient.exec(
        server,
        Invocation.commandLine(
            command.get(0).equals("exec") ? command.subList(1, command.size()) : command),
        System.out,
        System.err);
  }

  private static int run(Invocation invocation) throws LaunchException {
    String program = System.getProperty("stillpoint.program", LauncherOptions.DEFAULT_PROGRAM);
    return switch (invocation.verb()) {
      case HELP -> {
        System.out.print(LauncherOptions.helpText(program));
        yield ExitStatus.OK.code();
      }
      case VERSION -> {
        System.out.println(Banner.title() + " on Java " + Runtime.version());
        yield ExitStatus.OK.code();
      }
      case START ->
          new Server(invocation, program, ParentPipe.requestedBy(System.getenv()))
              .run(address -> {});
      case STOP -> StopCommand.run(ServerFinder.dataFolder(invocation), System.out);
      case SHELL -> ShellClient.interactive(new LocalServer(ServerFinder.dataFolder(invocation)));
      case EXEC ->
          ShellClient.exec(
              new LocalServer(ServerFinder.dataFolder(invocation)),
              invocation.command(),
              System.out,
              System.err);
    };
  }
}
