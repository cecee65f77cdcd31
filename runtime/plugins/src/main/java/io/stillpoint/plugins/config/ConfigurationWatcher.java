package io.stillpoint.plugins.config;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.plugins.ConfigurationFiles;
import io.stillpoint.plugins.config.Configurations.Running;
import io.stillpoint.server.audit.AuditEvent.Result;
import io.stillpoint.server.config.ConfigurationAudit;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.server.config.ConfigurationFolders;
import io.stillpoint.server.config.ConfigurationTracker;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.config.ConfigurationStatus;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls {@code etc/}, and applies each difference from the running configuration that is safe. It
 * reconsiders the others at every poll. Components with a single configuration validate their own
 * values, and report through {@link ConfigurationTracker}.
 */
@Component(
    service = {ConfigurationFiles.class, ConfigurationWatcher.class},
    immediate = true)
public final class ConfigurationWatcher implements ConfigurationFiles {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationWatcher.class);
  private static final long POLL_INTERVAL_MILLIS = 250;

  /** Covers an instance's trial, its restart and a return to the old settings. */
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(150);

  private static final String BACKUP_PID = "io.stillpoint.backup";
  private static final String HTTP_PID = "io.stillpoint.http";
  private static final String ADMIN_PID = "io.stillpoint.admin";
  private static final List<String> SINGLE_PIDS =
      List.of(ServerKeys.PID, HTTP_PID, ADMIN_PID, BACKUP_PID);

  /**
   * One reading of a file. Saving a file unchanged yields another, and so retries a failed update.
   *
   * @param error why the file is unreadable, in which case it has no values; otherwise empty
   */
  private record Reading(ConfigurationFile file, long modified, Optional<String> error) {}

  private final Configurations configurations;
  private final ConfigurationFolders folders;
  private final InstanceControl engine;
  private final ChangeGuard guard;
  private final ScheduledExecutorService poller = Threads.scheduler("stillpoint-config", 1);

  /** The last reading whose changes have all been applied or refused. */
  private volatile List<Reading> inEffect = List.of();

  private volatile Map<String, String> refusals = Map.of();

  /** The configuration whose shared keys are being changed on purpose, or null. */
  private volatile @Nullable String changingPid;

  // The remaining fields are confined to the poller.
  private final ConfigurationLoader loader;
  private final Map<Reading, InstanceUpdate> updates = new HashMap<>();
  private List<Reading> lastRead = List.of();
  private List<Reading> lastReconciled = List.of();

  @Activate
  public ConfigurationWatcher(
      BundleContext context,
      @Reference ConfigurationAdmin admin,
      @Reference InstanceControl engine,
      @Reference ChangeGuard guard) {
    configurations =
        new Configurations(context, admin, Path.of(context.getProperty("stillpoint.etc")));
    folders = new ConfigurationFolders(configurations.etc(), context::getProperty);
    loader = new ConfigurationLoader(configurations);
    this.engine = engine;
    this.guard = guard;
    Future<?> unused =
        poller.scheduleWithFixedDelay(this::poll, 0, POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Deactivate
  void close() throws IOException {
    poller.shutdownNow();
    for (Configuration trial : configurations.list(ConfigurationStatus.TRIAL_FILTER)) {
      trial.delete();
    }
  }

  @Override
  public SortedMap<String, String> problems() {
    SortedMap<String, String> problems = new TreeMap<>();
    try {
      for (Running running : configurations.running()) {
        configurations
            .problem(running.pid())
            .ifPresent(problem -> problems.put(running.file().toString(), problem));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // A listener also reports the deletion of its file, which leaves no running configuration.
    for (String pid : List.of(HTTP_PID, ADMIN_PID)) {
      configurations.problem(pid).ifPresent(text -> problems.put("etc/" + pid + ".cfg", text));
    }
    problems.putAll(refusals);
    return problems;
  }

  public ConfigurationFolders folders() {
    return folders;
  }

  /**
   * Returns the values of a configuration without a label, as this server last read them. Does not
   * block.
   */
  public Map<String, String> values(String pid) {
    return inEffect.stream()
        .map(Reading::file)
        .filter(file -> !file.hasLabel() && file.pid().equals(pid))
        .findAny()
        .map(ConfigurationFile::values)
        .orElse(Map.of());
  }

  /**
   * Replaces a shared file, and waits until the change is applied. One thread at a time may call
   * this.
   *
   * @param values none to delete the file
   * @return why the change was refused, in which case the file stays as it is now
   */
  public Optional<String> applyShared(Path path, Map<String, String> values) throws IOException {
    ConfigurationFile file = ConfigurationFolders.readShared(path);
    changingPid = file.pid();
    try {
      if (!file.values().equals(values)) {
        ConfigurationFolders.writeShared(path, values);
      }
      Deadline deadline = Deadline.after(APPLY_TIMEOUT);
      while (!read().equals(inEffect)) {
        if (deadline.hasPassed() || !Wait.pause(Duration.ofMillis(POLL_INTERVAL_MILLIS / 5))) {
          return Optional.of("The change did not take effect in time; see health:check.");
        }
      }
      return Optional.ofNullable(refusals.get(file.toString()));
    } finally {
      changingPid = null;
    }
  }

  /**
   * Tries the settings of an instance without changing it, and returns why they do not work.
   * Blocks.
   */
  public Optional<String> test(ConfigurationFile file) throws IOException {
    try (InstanceUpdate update = new InstanceUpdate(configurations, engine, guard, file)) {
      return update.test();
    }
  }

  private void poll() {
    try {
      loader.auditResults();
      List<Reading> files = read();
      // An editor may be in the middle of saving.
      boolean settled = files.equals(lastRead);
      lastRead = files;
      boolean changed = !files.equals(lastReconciled);
      if (settled && (changed || !refusals.isEmpty() || !updates.isEmpty())) {
        if (changed) {
          guard.refresh();
        }
        lastReconciled = files;
        publish(reconcile(files));
        // An update without a refusal is still being tried.
        if (updates.keySet().stream()
            .allMatch(reading -> refusals.containsKey(reading.file().toString()))) {
          inEffect = files;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException | LinkageError e) {
      // An uncaught exception would silently cancel the schedule.
      if (!poller.isShutdown()) {
        publish(Map.of("etc/", "Changes cannot be applied: " + e));
      }
    }
  }

  private void publish(Map<String, String> found) {
    found.forEach(
        (file, problem) -> {
          if (!problem.equals(refusals.get(file))) {
            LOG.warn("{}: {}", file, problem);
            ConfigurationAudit.record(file, Result.FAILED, problem);
          }
        });
    refusals = found;
  }

  private List<Reading> read() throws IOException {
    List<Reading> files = new ArrayList<>();
    for (Path path : folders.list()) {
      long modified = path.toFile().lastModified();
      try {
        ConfigurationFile file = folders.read(path);
        files.add(new Reading(file, modified, Optional.empty()));
      } catch (IOException e) {
        String reason =
            e instanceof FileSystemException ? "Check its owner and mode." : e.getMessage();
        ConfigurationFile empty = new ConfigurationFile(path.getFileName().toString(), Map.of());
        files.add(new Reading(empty, modified, Optional.of("The file cannot be read. " + reason)));
      }
    }
    return files;
  }

  /** Applies what is safe, and returns the remaining problems by file. */
  private Map<String, String> reconcile(List<Reading> files)
      throws IOException, InterruptedException {
    Map<String, String> problems = new HashMap<>();
    Pairing pairing = pair(files, configurations.running());
    for (Running running : pairing.withoutFile()) {
      applyDeletion(running).ifPresent(problem -> problems.put(running.file().toString(), problem));
    }
    Set<Reading> pending = new HashSet<>();
    for (Reading reading : files) {
      ConfigurationFile file = reading.file();
      Running running = pairing.byFile().get(reading);
      Optional<String> refusal;
      if (reading.error().isPresent()) {
        refusal = reading.error();
      } else if (running != null && running.file().equals(file)) {
        refusal = Optional.empty();
      } else if (running != null && isSameInstance(running.file(), file)) {
        pending.add(reading);
        InstanceUpdate.State state =
            updates
                .computeIfAbsent(
                    reading, key -> new InstanceUpdate(configurations, engine, guard, file))
                .advance(running, loader);
        refusal =
            state instanceof InstanceUpdate.State.Refused refused
                ? Optional.of(refused.reason())
                : Optional.empty();
      } else {
        refusal = apply(running, file);
      }
      refusal
          .map(text -> running == null ? text : ConfigurationTracker.withPreviousSettings(text))
          .or(() -> misnamed(file))
          .or(() -> undefinedInstance(file, Map.of()))
          .ifPresent(problem -> problems.put(file.toString(), problem));
    }
    // The other updates have taken effect, or their files have changed again or are gone.
    for (Reading reading : List.copyOf(updates.keySet())) {
      if (!pending.contains(reading)) {
        Lookups.require(updates, reading).close();
        updates.remove(reading);
      }
    }
    return problems;
  }

  /** Deletes a configuration whose file is gone, or returns why it must stay. */
  private Optional<String> applyDeletion(Running running) throws IOException {
    Optional<String> problem = removalProblem(running.file());
    if (problem.isPresent()) {
      return Optional.of(
          "The file was deleted or renamed, but "
              + problem.get()
              + " It keeps running. Restore the file before the next start.");
    }
    ConfigurationFile file = running.file();
    ConfigurationAudit.record(file.toString(), Result.STARTED, "Deleted");
    running.configuration().delete();
    LOG.info("Unloaded {}", file);
    auditCompletion(file);
    return Optional.empty();
  }

  /** The running configurations, by the file that each belongs to. A new file has none. */
  private record Pairing(Map<Reading, Running> byFile, List<Running> withoutFile) {}

  /** Finds each file's configuration, even if the file was renamed. */
  private static Pairing pair(List<Reading> files, List<Running> all) {
    BiPredicate<Reading, ConfigurationFile> sameFileName =
        (reading, old) -> reading.file().name().equals(old.name());
    BiPredicate<Reading, ConfigurationFile> sameInstanceName =
        (reading, old) ->
            !old.instance().isEmpty() && reading.file().instance().equals(old.instance());
    // All files try one rule before any tries the next, so that a weaker match cannot take a
    // configuration away from a better one.
    List<BiPredicate<Reading, ConfigurationFile>> bestRuleFirst =
        List.of(sameFileName.and(sameInstanceName), sameFileName, sameInstanceName);
    List<Running> unpaired = new ArrayList<>(all);
    Map<Reading, Running> pairs = new HashMap<>();
    for (var rule : bestRuleFirst) {
      for (Reading reading : files) {
        if (!pairs.containsKey(reading)) {
          Optional<Running> match =
              unpaired.stream().filter(running -> rule.test(reading, running.file())).findFirst();
          if (match.isPresent()) {
            pairs.put(reading, match.get());
            unpaired.remove(match.get());
          }
        }
      }
    }
    return new Pairing(pairs, unpaired);
  }

  private static boolean isSameInstance(ConfigurationFile old, ConfigurationFile file) {
    return !old.instance().isEmpty()
        && old.instance().equals(file.instance())
        && old.pid().equals(file.pid());
  }

  /**
   * Applies a file that does not update an instance in place, or returns why it must not.
   *
   * @param running null for a new file
   */
  private Optional<String> apply(@Nullable Running running, ConfigurationFile file)
      throws IOException {
    Optional<String> problem = Optional.empty();
    ConfigurationFile old = running == null ? null : running.file();
    if (file.pid().equals(ServerKeys.PID)) {
      problem = serverProblem(file, old == null ? Map.of() : old.values());
    } else if (old != null
        && file.pid().equals(BACKUP_PID)
        && folders.ownSettings(BACKUP_PID).isEmpty()
        && !file.values().keySet().containsAll(old.values().keySet())) {
      problem = removalProblem(old).map(why -> "The file is empty, but " + why);
    } else if (old != null && !old.instance().equals(file.instance())) {
      problem = removalProblem(old).map(why -> "The key instance has changed, but " + why);
    } else if (old != null && guard.holdsData(old.instance())) {
      // The instance name is the same, and so the PID differs, or this would be an InstanceUpdate.
      problem =
          removalProblem(old)
              .map(why -> "The file's name selects another backend than " + old + ", but " + why);
    }
    for (Running other : configurations.running()) {
      if (!file.instance().isEmpty()
          && other.file().instance().equals(file.instance())
          && !other.file().equals(old)) {
        return Optional.of(
            "instance=" + file.instance() + " is already defined by " + other.file() + ".");
      }
    }
    if (problem.isEmpty()) {
      loader.load(running, file);
      if (file.instance().isEmpty() && misnamed(file).isEmpty()) {
        auditCompletion(file);
      }
    }
    return problem;
  }

  /** Records a change as done, unless a component has yet to accept it and to record the result. */
  private static void auditCompletion(ConfigurationFile file) {
    if (!configuresComponent(file)) {
      ConfigurationAudit.record(file.toString(), Result.DONE, "");
    }
  }

  private static boolean configuresComponent(ConfigurationFile file) {
    return !file.hasLabel() && SINGLE_PIDS.contains(file.pid());
  }

  /** Returns why the server still needs a file, as a clause. */
  private Optional<String> removalProblem(ConfigurationFile file) {
    String instance = file.instance();
    if (file.pid().equals(ServerKeys.PID)) {
      // Without the file, the default instance would become the home instance.
      return guard
          .homeProblem(ServerKeys.HOME.defaultValue())
          .map(why -> "it names the home instance.");
    }
    if (file.pid().equals(BACKUP_PID)) {
      // Without the file, backups would go to the data folder, unencrypted.
      boolean setsStore =
          file.values().entrySet().stream()
              .anyMatch(line -> line.getKey().startsWith("store") && !line.getValue().isEmpty());
      return setsStore && !BACKUP_PID.equals(changingPid)
          ? Optional.of("it sets the backup store. To use the default one, write only store=.")
          : Optional.empty();
    }
    if (guard.isHome(instance)) {
      return Optional.of("the instance '" + instance + "' holds this server's metadata store.");
    }
    return guard.holdsData(instance)
        ? Optional.of(
            "the instance '"
                + instance
                + "' holds tables. To remove it, swap or delete them first.")
        : Optional.empty();
  }

  /** Checks the settings of {@code stillpoint.cfg} that refer to something outside the file. */
  private Optional<String> serverProblem(ConfigurationFile file, Map<String, String> old) {
    String keyName = ServerKeys.MASTER_KEY.key();
    String masterKey = file.values().getOrDefault(keyName, "");
    try {
      if (!masterKey.equals(old.get(keyName))) {
        SecretReference.parse(keyName, masterKey).resolve();
      }
    } catch (IOException | IllegalArgumentException e) {
      return Optional.of(keyName + " is unusable: " + e.getMessage() + ".");
    }
    String home = ServerKeys.home(file.values());
    // After home:move, an unchanged home= still leads to the metadata store.
    return guard
        .homeProblem(home)
        .filter(problem -> !home.equals(ServerKeys.home(old)))
        .or(() -> undefinedInstance(file, old));
  }

  /** Finds a placement on an unknown instance, other than those that {@code old} has too. */
  private Optional<String> undefinedInstance(ConfigurationFile file, Map<String, String> old) {
    if (!file.pid().equals(ServerKeys.PID)) {
      return Optional.empty();
    }
    Set<Object> defined = new HashSet<>();
    lastRead.forEach(reading -> defined.add(reading.file().instance()));
    configurations
        .services(StorageEngine.class, null)
        .forEach(service -> defined.add(service.getProperty(BackendProperties.INSTANCE)));
    return new TreeMap<>(file.values())
        .entrySet().stream()
            .filter(entry -> ServerKeys.placesTables(entry.getKey()))
            .filter(entry -> !defined.contains(entry.getValue()) && !old.entrySet().contains(entry))
            .findFirst()
            .map(entry -> entry + ": no file in etc/ defines this instance.");
  }

  /** Reports a file that seems to be meant for the server, but that no component reads. */
  private static Optional<String> misnamed(ConfigurationFile file) {
    boolean meantForServer = file.name().matches("(io\\.)?stillpoint.*");
    boolean definesInstance = file.values().containsKey("instance");
    if (!meantForServer || definesInstance || configuresComponent(file)) {
      return Optional.empty();
    }
    return Optional.of(
        "The file has no effect. Add instance=NAME, or name it after one of "
            + String.join(", ", SINGLE_PIDS)
            + ".");
  }
}
