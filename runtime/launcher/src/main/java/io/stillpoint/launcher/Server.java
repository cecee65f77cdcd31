package io.stillpoint.launcher;

import io.stillpoint.launcher.data.DataFolder;
import io.stillpoint.launcher.data.DefaultFiles;
import io.stillpoint.launcher.data.DiscoveryEntry;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.launcher.framework.Distribution;
import io.stillpoint.launcher.framework.NotReadyException;
import io.stillpoint.launcher.framework.Readiness;
import io.stillpoint.launcher.framework.ServerFramework;
import io.stillpoint.launcher.framework.StartupPlugins;
import io.stillpoint.launcher.framework.StartupProgress;
import io.stillpoint.launcher.framework.WarmUpClient;
import io.stillpoint.launcher.log.ServerLog;
import io.stillpoint.launcher.log.Terminal;
import io.stillpoint.plugins.Owner;
import io.stillpoint.plugins.config.Definition;
import io.stillpoint.plugins.config.ServerOptions;
import io.stillpoint.server.config.Development;
import io.stillpoint.server.config.ServerKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.osgi.framework.BundleContext;

/**
 * Runs a server in the foreground: locks the data folder, starts the OSGi framework, waits for
 * readiness, and cleans up after shutdown.
 */
final class Server {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  /** How long shutdown waits for a blocked terminal. */
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);

  private final Invocation invocation;
  private final String program;
  private final Optional<ParentPipe> parent;

  /** The token of the link that {@code --dev} prints. */
  private final Optional<String> signInToken;

  private final Terminal terminal = new Terminal(System.out, System.err, System.getenv());

  private volatile Optional<DiscoveryEntry> discoveryEntry = Optional.empty();

  Server(Invocation invocation, String program, Optional<ParentPipe> parent) {
    this.invocation = invocation;
    this.program = program;
    this.parent = parent;
    signInToken = invocation.dev() ? Optional.of(UUID.randomUUID().toString()) : Optional.empty();
  }

  /**
   * Runs until the server is stopped. After a signal, the process exits without this method
   * returning.
   *
   * @param onReady receives the endpoint's address once the server is ready
   * @return the exit status after a bundle has stopped the framework
   * @throws LaunchException if startup fails
   */
  int run(Consumer<String> onReady) throws LaunchException {
    return run(openFolder(), (address, context) -> onReady.accept(address));
  }

  /** Runs on an open folder, and closes it. The callback also gets the system bundle's context. */
  int run(DataFolder folder, BiConsumer<String, BundleContext> onReady) throws LaunchException {
    ServerLog log = ServerLog.start(folder.log(), terminal, invocation.monitoring().logsJson());
    ShutdownHook onSignal = null;
    try {
      log.startAudit(DefaultFiles.settings(folder.etc()));
      String home = invocation.deployment().home(DefaultFiles.settings(folder.etc()));
      if (invocation.pin().isPresent()) {
        new StartupPlugins(Distribution.find(), folder).pin(invocation.pin().get());
      }
      ServerFramework framework =
          ServerFramework.create(Distribution.find(), folder, frameworkProperties());
      onSignal = ShutdownHook.install(() -> shutDown(framework, folder, log));
      parent.ifPresent(ParentPipe::watch);
      ParentProcess.watchIfRequested();
      try {
        StartupProgress progress = new StartupProgress(invocation.startTimeout(), terminal::report);
        framework.start(progress);
        String address = Readiness.await(framework.context(), home, progress);
        if (invocation.dev()) {
          makeDiscoverable(address, folder);
        }
        framework.startDeferredConsole(progress);
        new WarmUpClient(framework.context()).run(invocation.warmUp(), progress);
        framework.requireNotStopping();
        progress.finish();
        new Drain(DrainTime.of(invocation), framework.context(), folder, terminal).install();
        terminal.info(
            Banner.text(
                address, Readiness.adminAddress(framework.context()), folder, log.file(), program));
        Optional<String> console = Readiness.adminAddress(framework.context());
        if (signInToken.isPresent() && console.isPresent()) {
          terminal.info(Banner.forDevelopment(console.get(), signInToken.get()));
        }
        if (invocation.noAuth()) {
          terminal.info(Banner.withoutAuthentication(address));
        }
        log.openTerminal();
        onReady.accept(address, framework.context());
      } catch (LaunchException | RuntimeException e) {
        // Startup failures are expected if server:stop arrives during startup.
        if (!framework.isStopping()) {
          framework.stop(STOP_TIMEOUT);
          throw e;
        }
      }
      boolean stopped = framework.awaitStop(STOP_TIMEOUT);
      // If a signal caused the stop, its hook determines the exit status.
      onSignal.remove();
      return exitStatus(stopped, log);
    } catch (LaunchException e) {
      throw withDiagnostics(e, folder, log);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LaunchException(ExitStatus.FAILED, "interrupted");
    } finally {
      if (onSignal != null) {
        onSignal.remove();
      }
      close(folder, log);
    }
  }

  private void makeDiscoverable(String address, DataFolder folder) {
    try {
      discoveryEntry =
          Optional.of(DiscoveryEntry.publish(new DiscoveryEntry.Server(address, folder.root())));
    } catch (IOException e) {
      terminal.warn(
          "Commands need --data to find this server, which cannot write " + e.getMessage());
    }
  }

  private DataFolder openFolder() throws LaunchException {
    if (invocation.inMemory()) {
      return DataFolder.temporary();
    } else if (invocation.dev()) {
      return DataFolder.openForDevelopment(invocation.dataFolder());
    }
    return invocation.deployment().database().isPresent()
        ? DataFolder.openWithoutDefaults(invocation.dataFolder())
        : DataFolder.open(invocation.dataFolder());
  }

  /** Appends the log location and, after a timeout, the first logged error. */
  private static LaunchException withDiagnostics(
      LaunchException e, DataFolder folder, ServerLog log) {
    StringBuilder message = new StringBuilder(e.getMessage());
    if (message.charAt(message.length() - 1) != '.') {
      message.append('.');
    }
    if (e instanceof NotReadyException) {
      log.firstError().ifPresent(error -> message.append(" The first error was: ").append(error));
    }
    if (!folder.isTemporary()) {
      message.append(" Log: ").append(log.file());
    }
    return new LaunchException(e.status(), message.toString());
  }

  /** Returns the instances and settings that this start's options own. */
  private List<Definition> optionDefinitions() {
    List<Definition> definitions = new ArrayList<>(invocation.deployment().definitions());
    if (invocation.dev()) {
      definitions.add(
          Definition.ofSettings(
              Owner.option("--dev"),
              ServerKeys.PID,
              Map.of("instantTables", "true", "encryptedAtRest", "true")));
    } else if (invocation.instantTables()) {
      definitions.add(
          Definition.ofSettings(
              Owner.option("--instant-tables"), ServerKeys.PID, Map.of("instantTables", "true")));
    }
    return definitions;
  }

  private Map<String, String> frameworkProperties() {
    Map<String, String> settings = new HashMap<>(ServerOptions.toProperties(optionDefinitions()));
    invocation
        .port()
        .ifPresent(port -> settings.put("stillpoint.http.port", Integer.toString(port)));
    invocation.host().ifPresent(host -> settings.put("stillpoint.http.host", host));
    invocation
        .corsOrigins()
        .ifPresent(origins -> settings.put("stillpoint.http.corsOrigins", origins));
    invocation.monitoring().addTo(settings);

    settings.put(Development.DYNAMODB_LOCAL, Boolean.toString(invocation.replacesLocal()));
    settings.put(Readiness.NO_AUTH, Boolean.toString(invocation.noAuth()));
    settings.put(Development.ENABLED, Boolean.toString(invocation.dev()));
    signInToken.ifPresent(token -> settings.put(Development.SIGN_IN_TOKEN, token));
    if (!invocation.seed().isEmpty()) {
      settings.put(Development.SEED, Development.encodeSeed(invocation.seed()));
      settings.putAll(Development.encodeSeedParameters(invocation.seedParameters()));
    }
    return settings;
  }

  /** Stops the server after a signal or a {@link Drain}, and returns the exit status. */
  private int shutDown(ServerFramework framework, DataFolder folder, ServerLog log) {
    terminal.info("Stopping: rejecting new requests and finishing those in flight.");
    // Print this before any output from stopping bundles.
    terminal.flush(FLUSH_TIMEOUT);
    boolean stopped = framework.stop(STOP_TIMEOUT);
    if (stopped) {
      terminal.info("Stopped.");
    }
    int status = exitStatus(stopped, log);
    close(folder, log);
    return status;
  }

  /** Returns the exit status of a requested shutdown, and warns if the shutdown timed out. */
  private int exitStatus(boolean stopped, ServerLog log) {
    if (stopped) {
      return ExitStatus.OK.code();
    }
    terminal.warn(
        "stillpoint: shutdown did not finish within "
            + STOP_TIMEOUT.toSeconds()
            + " s; exiting anyway. Log: "
            + log.file());
    return ExitStatus.FAILED.code();
  }

  private void close(DataFolder folder, ServerLog log) {
    discoveryEntry.ifPresent(DiscoveryEntry::close);
    log.stop();
    folder.close();
    terminal.flush(FLUSH_TIMEOUT);
  }
}
