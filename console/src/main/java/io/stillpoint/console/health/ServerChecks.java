package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Disagreement;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.PollerStatus;
import io.stillpoint.engine.admin.Recovery;
import io.stillpoint.engine.admin.RequestStatistics;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.plugins.ConfigurationFiles;
import io.stillpoint.plugins.Plugins;
import io.stillpoint.plugins.RejectedFile;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Registers the health checks that span several bundles, or must report that a bundle is not
 * running.
 */
@Component(service = ServerChecks.class, immediate = true)
public final class ServerChecks {
  /** The key under which a configuration has the URI of its file. */
  private static final String FILE_KEY = "felix.fileinstall.filename";

  /** The launcher publishes this service property until the server is ready. */
  private static final String WAITING_FOR = "stillpoint.startup.waitingFor";

  private static final Duration MAX_DROP_DELAY = Duration.ofMinutes(1);

  /** A silent server counts as removed after this time, as a replaced container never returns. */
  private static final Duration MAX_ABSENCE = Duration.ofHours(1);

  private final List<ServiceRegistration<?>> registrations = new ArrayList<>();
  private final Shell shell;

  @Activate
  public ServerChecks(@Reference Shell shell) {
    this.shell = shell;
    register("threads", ServerChecks::checkThreads, HealthMonitor.LIVE);
    register("startup", this::checkStartup, HealthMonitor.READY);
    register("engine", this::checkEngine, HealthMonitor.READY);
    register("endpoint", this::checkEndpoint, HealthMonitor.READY);
    register("instances", this::checkInstances);
    register("configuration", this::checkConfiguration);
    register("plugins", this::checkPlugins);
    register("tables", this::checkTables);
    register("name registry", this::checkRegistry);
    register("servers", this::checkServers);
    register("background work", this::checkBackgroundWork);
    register("secret files", this::checkSecretFiles, HealthMonitor.LOGGED);

    DiskChecks disks = new DiskChecks(shell);
    ListenerChecks listeners = new ListenerChecks(shell);
    register("disk space", disks::check, HealthMonitor.LOGGED);
    register("connections", listeners::checkConnections, HealthMonitor.LOGGED);
    register("certificates", listeners::checkCertificates, HealthMonitor.LOGGED);
    for (MetricSource source : List.of(disks, listeners)) {
      registrations.add(shell.context().registerService(MetricSource.class, source, null));
    }
  }

  private void register(String name, HealthCheck check, String... tags) {
    Map<String, Object> properties = Map.of(HealthCheck.NAME, name, HealthCheck.TAGS, tags);
    registrations.add(
        shell
            .context()
            .registerService(HealthCheck.class, check, FrameworkUtil.asDictionary(properties)));
  }

  @Deactivate
  void close() {
    registrations.forEach(ServiceRegistration::unregister);
  }

  private static Result checkThreads() {
    long[] deadlocked = ManagementFactory.getThreadMXBean().findDeadlockedThreads();
    return deadlocked == null
        ? new Result(OK, "No deadlock")
        : new Result(
            CRITICAL,
            deadlocked.length
                + " threads are deadlocked. Take a thread dump with kill -QUIT, then restart the server.");
  }

  private Result checkStartup() {
    try {
      ServiceReference<?>[] starting =
          shell.context().getAllServiceReferences(null, "(" + WAITING_FOR + "=*)");
      return starting == null
          ? new Result(OK, "Finished")
          : new Result(CRITICAL, "Waiting for " + starting[0].getProperty(WAITING_FOR));
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private Result checkEngine() {
    // This throws if the engine is stopped, in which case its own checks are not registered.
    shell.service(RequestStatistics.class);
    return new Result(OK, "Running");
  }

  private Result checkEndpoint() {
    ServiceReference<?> endpoint =
        shell.context().getServiceReference(ListenerChecks.ENDPOINT_SERVICE);
    if (endpoint == null) {
      return new Result(CRITICAL, "The HTTP bundle is not running.");
    }
    if (!"LISTENING".equals(endpoint.getProperty("stillpoint.http.status"))) {
      return new Result(CRITICAL, String.valueOf(endpoint.getProperty("stillpoint.http.reason")));
    }
    String detail = "Listening on " + endpoint.getProperty("stillpoint.http.address");
    Object rejection = endpoint.getProperty("stillpoint.http.configuration.refused");
    return rejection == null
        ? new Result(OK, detail)
        : new Result(
            WARN,
            detail + ", but the change to etc/io.stillpoint.http.cfg was rejected: " + rejection);
  }

  private Result checkInstances() {
    ResultLog log = new ResultLog();
    for (BackendSummary row : shell.service(Instances.class).list()) {
      String detail =
          row.reason().isEmpty()
              ? row.status()
              : row.reason() + " See backend:diag " + row.instance() + ".";
      log.add(
          new ResultLog.Entry(
              Instances.isHealthy(row) ? OK : CRITICAL, row.instance() + ": " + detail));
    }
    return new Result(log);
  }

  /** Warns of a rejected file, which is harmless now but prevents the next server start. */
  private Result checkPlugins() {
    List<RejectedFile> rejected = shell.service(Plugins.class).rejectedFiles();
    ResultLog log = new ResultLog();
    rejected.forEach(
        file -> log.add(new ResultLog.Entry(WARN, "deploy/" + file.name() + ": " + file.reason())));
    return rejected.isEmpty() ? new Result(OK, "No rejected files in deploy/") : new Result(log);
  }

  private Result checkConfiguration() {
    Map<String, String> problems = shell.service(ConfigurationFiles.class).problems();
    ResultLog log = new ResultLog();
    problems.forEach((file, problem) -> log.add(new ResultLog.Entry(WARN, file + ": " + problem)));
    return problems.isEmpty() ? new Result(OK, "All files in etc/ are in effect") : new Result(log);
  }

  private Result checkTables() {
    List<TableSummary> tables = shell.service(Tables.class).listWithoutSizes();
    List<TableSummary> unavailable =
        tables.stream().filter(table -> !table.problem().isEmpty()).toList();
    if (unavailable.isEmpty()) {
      return new Result(OK, Formats.count(tables.size(), "table") + " available");
    }
    TableSummary first = unavailable.get(0);
    return new Result(
        CRITICAL,
        "%s unavailable (see table:list). '%s' is %s: %s"
            .formatted(
                Formats.count(unavailable.size(), "table"),
                first.name(),
                first.status(),
                first.problem()));
  }

  private Result checkRegistry() {
    List<Disagreement> found = shell.service(Recovery.class).disagreements();
    return found.isEmpty()
        ? new Result(OK, "Agrees with the reachable instances")
        : new Result(
            CRITICAL,
            "%s (see backend:recover --dry-run). '%s': %s"
                .formatted(
                    Formats.count(found.size(), "disagreement"),
                    found.get(0).table(),
                    found.get(0).problem()));
  }

  private Result checkServers() {
    return checkServers(shell.service(Servers.class).others(), Instant.now());
  }

  static Result checkServers(List<Servers.Summary> others, Instant now) {
    List<String> silent =
        others.stream()
            .filter(Servers.Summary::isUnreachable)
            .filter(server -> server.lastContact().plus(MAX_ABSENCE).isAfter(now))
            .map(server -> server.id() + " on " + server.host())
            .toList();
    return silent.isEmpty()
        ? new Result(OK, "None has stopped reporting in the last hour")
        : new Result(
            WARN,
            "Stopped reporting without shutting down (see server:list): " + Formats.names(silent));
  }

  private Result checkBackgroundWork() {
    return checkBackgroundWork(shell.service(Poller.class).status(), Instant.now());
  }

  static Result checkBackgroundWork(PollerStatus status, Instant now) {
    if (!status.problem().isEmpty()) {
      return new Result(CRITICAL, status.problem());
    }
    for (PollerStatus.Operation operation : status.operations()) {
      if (!operation.problem().isEmpty()) {
        return new Result(
            WARN,
            "%s for '%s' is waiting for instance '%s': %s"
                .formatted(
                    operation.name(),
                    operation.table(),
                    operation.instance(),
                    operation.problem()));
      }
    }
    // A backend that cannot drop a table yet reports no error, so only the time shows a stall.
    Instant overdue = now.minus(MAX_DROP_DELAY);
    for (PollerStatus.Drop drop : status.drops()) {
      if (drop.since().isBefore(overdue)) {
        return new Result(
            WARN,
            "Instance '%s' has been unable to drop data of '%s' since %s. %s"
                .formatted(
                    drop.instance(),
                    drop.table(),
                    Formats.time(drop.since()),
                    drop.session().isEmpty()
                        ? "See the server log."
                        : "It waits for " + drop.session() + "; see poller:status."));
      }
    }
    for (PollerStatus.Operation operation : status.operations()) {
      if (operation.due().filter(overdue::isAfter).isPresent()) {
        return new Result(
            WARN,
            "%s for '%s' on instance '%s' was due at %s and has not finished."
                .formatted(
                    operation.name(),
                    operation.table(),
                    operation.instance(),
                    Formats.time(operation.due().orElseThrow())));
      }
    }
    for (PollerStatus.Backfill backfill : status.backfills()) {
      if (!backfill.problem().isEmpty()) {
        return new Result(
            WARN,
            "The backfill of index '" + backfill.index() + "' is waiting: " + backfill.problem());
      }
    }
    return new Result(
        OK,
        "%s being created or deleted, %s"
            .formatted(
                Formats.count(status.operations().size(), "table"),
                Formats.count(status.backfills().size(), "index backfill")));
  }

  /** Open connections outlive a password file, so its loss shows only when they are replaced. */
  private Result checkSecretFiles() {
    Configuration[] configurations;
    try {
      configurations =
          shell.service(ConfigurationAdmin.class).listConfigurations("(" + FILE_KEY + "=*)");
    } catch (IOException | InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
    ResultLog log = new ResultLog();
    int files = 0;
    for (int i = 0; configurations != null && i < configurations.length; i++) {
      Dictionary<String, Object> values = configurations[i].getProperties();
      for (String key : Collections.list(values.keys())) {
        if (!key.startsWith("felix.")
            && values.get(key) instanceof String text
            && text.matches("file:.+")) {
          files++;
          try {
            String unused = SecretReference.parse(key, text).resolve();
          } catch (IOException e) {
            log.add(
                new ResultLog.Entry(
                    WARN,
                    "%s in etc/%s: %s. Restore it; new connections and the next start need it."
                        .formatted(
                            key,
                            values.get(FILE_KEY).toString().replaceFirst(".*/", ""),
                            e.getMessage())));
          }
        }
      }
    }
    return log.iterator().hasNext()
        ? new Result(log)
        : new Result(OK, Formats.count(files, "file") + " readable");
  }
}
