package io.stillpoint.console.web;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.Invoker;
import io.stillpoint.console.command.ProgressBar;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.socket.FrameWriter;
import io.stillpoint.console.web.Route.Request;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Operators;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.felix.service.threadio.ThreadIO;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands of {@code stillpoint --url} (OPS-20). A request holds the words of one command,
 * separated by NUL. The response streams the frames of the local shell. Gogo is not involved,
 * because its language can call any Java method. Thread-safe.
 */
@Component(service = ShellApi.class)
public final class ShellApi {
  private static final Logger LOG = LoggerFactory.getLogger(ShellApi.class);

  /** Leaves most of the listener's workers to health probes and the web console. */
  private static final int MAX_COMMANDS = 16;

  private static final int RESERVED_FOR_ADMINISTRATORS = 4;
  private static final Duration STRANGER_INTERVAL = Duration.ofMillis(100);

  /** The POSIX exit status for an unknown command. */
  private static final int NOT_FOUND = 127;

  @Reference volatile Optional<Operators> operatorService;
  @Reference volatile Optional<ThreadIO> streamService;
  @Reference Shell shell;
  @Reference PluginApi plugins;

  private final Semaphore commands = new Semaphore(MAX_COMMANDS);

  /** An unknown token may be a new one, but anyone can send it. */
  private final Semaphore strangers = new Semaphore(1);

  /** Returns the owner of a token. Does not block. */
  Optional<Operators.Operator> authenticate(String token) {
    return operatorService.flatMap(operators -> operators.authenticate(token));
  }

  /** Reads the credentials again if a token is an operator's. */
  void refreshFor(String token) {
    if (authenticate(token).isPresent()) {
      operatorService.ifPresent(Operators::refresh);
    } else if (token.startsWith(Operators.TOKEN_PREFIX) && strangers.tryAcquire()) {
      try {
        operatorService.ifPresent(Operators::refresh);
        Wait.pause(STRANGER_INTERVAL);
      } finally {
        strangers.release();
      }
    }
  }

  void run(Request request) throws IOException {
    Invoker operator =
        request.settings().itemExplorer()
            ? request.operator().with(Permission.ITEM_COMMANDS)
            : request.operator();
    WebExchange exchange = request.exchange();
    String upload = exchange.header("X-Stillpoint-Upload");
    if (!upload.isEmpty()) {
      AccessPolicy.require(operator, Permission.ADMINISTER, Permission.INSTALL_CODE);
    }
    String[] words =
        new String(exchange.binaryBody().readAllBytes(), StandardCharsets.UTF_8).split("\0", -1);
    boolean reserved =
        commands.availablePermits() <= RESERVED_FOR_ADMINISTRATORS
            && !operator.may(Permission.ADMINISTER);
    if (reserved || !commands.tryAcquire()) {
      throw new HttpException(
          503, "Too many remote commands are running. This one was not started.");
    }
    try {
      Function<Invoker, String> command =
          invoker -> shell.executeAs(invoker, words[0], Arrays.copyOfRange(words, 1, words.length));
      FrameWriter frames = new FrameWriter(exchange.stream());
      int status =
          execute(
              words[0],
              frames,
              () ->
                  upload.isEmpty()
                      ? command.apply(operator)
                      : plugins.consume(operator, upload, request.settings(), command));
      frames.writeExit(shell.hasCommand(words[0]) ? status : NOT_FOUND);
    } finally {
      commands.release();
    }
  }

  private int execute(String name, FrameWriter frames, Supplier<String> command) {
    PrintStream out = new PrintStream(frames.output(), true, StandardCharsets.UTF_8);
    PrintStream err = new PrintStream(frames.error(), true, StandardCharsets.UTF_8);
    Optional<ThreadIO> streams = streamService;
    streams.ifPresent(each -> each.setStreams(InputStream.nullInputStream(), out, err));
    ProgressBar.setDisplay(frames::writeProgress);
    try {
      out.println(command.get().stripTrailing());
      return 0;
    } catch (CommandException e) {
      if (!e.output().isEmpty()) {
        out.println(e.output());
      }
      err.println(e.getMessage());
      return e.status();
    } catch (HttpException | AdminException e) {
      err.println(e.getMessage());
      return CommandException.FAILED;
    } catch (RuntimeException | LinkageError e) {
      LOG.warn("Command {} failed", name, e);
      err.println("The command failed. See log/stillpoint.log on the server.");
      return CommandException.FAILED;
    } finally {
      ProgressBar.clearDisplay();
      streams.ifPresent(ThreadIO::close);
    }
  }
}
