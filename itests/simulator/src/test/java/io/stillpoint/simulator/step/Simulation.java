package io.stillpoint.simulator.step;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import io.stillpoint.simulator.kernel.Kernel;
import io.stillpoint.simulator.kernel.Trace;
import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.Setting;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.world.Deployment;
import io.stillpoint.simulator.world.Instance;
import io.stillpoint.simulator.world.Network;
import io.stillpoint.simulator.world.ObjectStore;
import io.stillpoint.simulator.world.Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One run: starts the deployments, performs a plan's steps one at a time, and audits the result.
 */
public final class Simulation {
  private static final List<String> NAMES = List.of("Music", "Orders", "Users", "Events", "Carts");

  /** Two of the names whose tables begin on the same instance. */
  private static final List<String> NEIGHBORS = List.of("Music", "Users");

  private static final TableName SOURCE_TABLE = new TableName(TableName.ACCOUNTS.get(0), "Legacy");
  private static final List<Duration> LEAPS =
      List.of(Duration.ofHours(2), Duration.ofHours(25), Duration.ofDays(9));
  private static final Duration ARCHIVER_TAKEOVER = Duration.ofSeconds(10);

  final Faults faults;

  /** The deployment under test. */
  final Site target;

  /** The deployment from which tables migrate, if this run has one. */
  final Optional<Site> source;

  private final Kernel kernel = Kernel.current();
  private final Coverage coverage;

  /** The names that tables may have. There are few, so that they are reused. */
  private final List<TableName> names = new ArrayList<>();

  private final List<CalmPeriod> calmPeriods = new ArrayList<>();
  private SplittableRandom random;
  private Optional<Action> currentAction = Optional.empty();
  private boolean auditing;
  private boolean preparing;
  private long lastValue;
  private int damageCount;
  private char nextDeploymentName = 'a';

  /** A time without faults, by whose end all earlier work was done, saved and stamped. */
  private record CalmPeriod(Duration start, Duration end) {}

  /** Runs a plan, and returns its failure. */
  public static Optional<Throwable> run(Plan plan, Trace trace, Coverage coverage) {
    try (FileSystem files =
        Jimfs.newFileSystem(
            Configuration.unix().toBuilder().setAttributeViews("basic", "posix").build())) {
      return new Kernel(plan.seed(), trace, files)
          .run(() -> new Simulation(plan.seed(), coverage).perform(plan));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Simulation(long seed, Coverage coverage) {
    this.coverage = coverage;
    random = new SplittableRandom(~seed);
    faults = new Faults(this);
    Network network =
        new Network(
            pick(List.of(0.01, 0.03, 0.1)).orElseThrow(),
            pick(List.of(3, 10, 1_000)).orElseThrow());
    network.onCall(faults::onCall);
    source = oneIn(3) ? Optional.of(startSite("source", 1, network, null)) : Optional.empty();
    target =
        startSite(
            nextDeploymentName(),
            random.nextInt(1, 4),
            network,
            source.map(site -> site.deployment).orElse(null));
    for (String name : NAMES.subList(0, random.nextInt(3, NAMES.size() + 1))) {
      names.add(new TableName(TableName.ACCOUNTS.get(0), name));
      if (oneIn(3)) {
        names.add(new TableName(TableName.ACCOUNTS.get(1), name));
      }
    }
  }

  private Site startSite(String name, int servers, Network network, Deployment migrationSource) {
    Map<String, String> settings =
        Map.of(
            "home",
            anyInstance().toString(),
            "default",
            anyInstance().toString(),
            "place.Orders",
            anyInstance().toString(),
            "streamShards",
            // Of two shards, one would get all of the schema's partition keys.
            oneIn(2) ? "1" : "3");
    log("start %d servers of %s with %s", servers, name, settings);
    return new Site(
        this, new Deployment(name, servers, settings, network, new ObjectStore(), migrationSource));
  }

  private void perform(Plan plan) {
    sleep(Duration.ofSeconds(10));
    if (plan.hasInOrder(List.of(Action.FINALIZE_UPGRADE))) {
      new StoredValues(this, target).beginInOriginalFormat();
    }
    source.ifPresent(site ->
        new TableCommands(this, site)
            .createWithData(SOURCE_TABLE, setting -> setting == Setting.STREAM || oneIn(2)));
    if (plan.hasInOrder(List.of(Action.TRANSACT_ACROSS)) && oneIn(2)) {
      NEIGHBORS.forEach(name ->
          tables()
              .createWithData(
                  new TableName(TableName.ACCOUNTS.get(0), name),
                  setting -> setting == Setting.RECOVERY || !oneIn(3)));
    } else {
      names
          .subList(0, random.nextInt(1, 3))
          .forEach(name -> tables().createWithData(name, setting -> !oneIn(3)));
    }
    settle();
    plan.steps().forEach(this::perform);
    random = new SplittableRandom(plan.seed());
    settle();
    requireStillUsable();
    coverage.addRun(faults.struck().size(), now());
  }

  private void perform(Plan.Step step) {
    log("-- %s", step);
    random = new SplittableRandom(step.seed());
    if (step.kind() instanceof Action action) {
      // Without a table, the remaining steps would do nothing.
      boolean needsTable = target.model.tables.isEmpty() && oneIn(4);
      currentAction = Optional.of(needsTable ? Action.CREATE_TABLE : action);
      currentAction.get().perform(this);
      currentAction = Optional.empty();
      sleep(Duration.ofMillis(random.nextInt(oneIn(2) ? 5 : 400)));
      refresh();
      faults.takeDamage().ifPresent(this::recover);
    } else {
      faults.arm((Fault) step.kind());
    }
  }

  private void refresh() {
    tables().refresh();
    backups().refresh();
    migrations().refresh();
  }

  private void recover(Damage damage) {
    damageCount++;
    new DamageRecovery(this, damage).run();
    faults.onRecovered();
    settle();
  }

  /** Ends all faults, waits until nothing is left to do, and compares everything with the model. */
  void settle() {
    log("settle");
    faults.endAll();
    if (calmPeriods.isEmpty() || oneIn(2)) {
      faults.dumpAll();
    }
    Duration start = now();
    List<Site> sites = Stream.concat(source.stream(), Stream.of(target)).toList();
    Operator.awaitCalm(
        this, sites.stream().map(site -> new Operator(this, site, Optional.empty())).toList());
    faults.onSettled();
    refresh();
    auditing = true;
    sites.forEach(site -> new Audit(this, site).run());
    auditing = false;
    calmPeriods.add(new CalmPeriod(start, now()));
  }

  /** Lets hours or days pass. The consumers have read everything before, so they miss nothing. */
  void leap() {
    settle();
    Duration length = pick(LEAPS).orElseThrow();
    log("%d hours pass", length.toHours());
    kernel.advance(length);
  }

  /** Requires that writes, backups and restores still work, so that refusing all does not pass. */
  private void requireStillUsable() {
    List<TableName> copies = new ArrayList<>();
    for (LiveTable table : target.model.liveTables()) {
      if (table.archived.isPresent()) {
        TableName copy = new TableName(table.name.account(), table.name.name() + "Latest");
        restoreLatest(table, copy).require();
        copies.add(copy);
      }
      clients().fill(table, 2).require();
      backups().backUp(table).require();
    }
    int expectedBackups = target.model.backups.size() + target.model.startedBackups.size();
    awaitBackups();
    withTable(
        table -> table.instances.size() == 1 && !target.model.mayBeTied(table.name),
        table -> tables().swap(table).require());
    pick(target.model.backups)
        .ifPresent(backup -> {
          TableName copy = new TableName(backup.account(), "Restored");
          backups().restore(backup, copy).require();
          copies.add(copy);
        });
    settle();
    Violation.require(
        target.model.tables.keySet().containsAll(copies)
            && target.model.backups.size() == expectedBackups,
        Violation.Rule.LIVENESS,
        "A backup or restore has failed without a fault");
  }

  /**
   * A server trusts an archive that ends in the future only once it has seen a pass. A restart and
   * a swap each delay that by a takeover, which together can outlast the settling.
   */
  private Reply<?> restoreLatest(LiveTable table, TableName copy) {
    Reply<?> reply = backups().restoreLatest(table, copy);
    if (!reply.succeeded() && faults.hadWrongClock() && reply.error().contains("is behind")) {
      sleep(ARCHIVER_TAKEOVER);
      return backups().restoreLatest(table, copy);
    }
    return reply;
  }

  /** A cutover would end a backup that has no snapshot. The audit reports those that remain. */
  private void awaitBackups() {
    for (int seconds = 0; seconds < 60 && !target.model.startedBackups.isEmpty(); seconds++) {
      sleep(Duration.ofSeconds(1));
      backups().refresh();
    }
  }

  /** Runs an operator's command, and records the faults that were in effect meanwhile. */
  <T> Reply<T> command(String text, Supplier<Reply<T>> command) {
    return command(preparing ? Optional.empty() : currentAction, text, command);
  }

  private <T> Reply<T> command(
      Optional<Action> reportedAs, String text, Supplier<Reply<T>> command) {
    if (reportedAs.filter(Action::needsOwnFaults).isPresent() && oneIn(8)) {
      faults.armAtOnce(pick(List.of(Fault.values())).orElseThrow());
    }
    Set<Fault> overlapping = new HashSet<>(faults.active());
    int struckBefore = faults.struck().size();
    Reply<T> reply = command.get();
    log("%s: %s", text, reply);
    overlapping.addAll(faults.struck().subList(struckBefore, faults.struck().size()));
    if (reply.outcome() != Reply.Outcome.NOT_SENT) {
      reportedAs.ifPresent(action -> coverage.addCommand(action, reply.succeeded(), overlapping));
    }
    return reply;
  }

  /** Like {@link #command}, for one that a server's message or a guide has asked for. */
  <T> Reply<T> remedy(String text, Supplier<Reply<T>> command) {
    return command(Optional.of(Action.FOLLOW_REMEDY), text, command);
  }

  /** Runs commands that only prepare the current action or its table, and that the report omits. */
  void prepare(Runnable commands) {
    preparing = true;
    commands.run();
    preparing = false;
  }

  /** Returns whether a whole calm period lies between two times. */
  boolean hasSettledBetween(Duration from, Duration to) {
    return calmPeriods.stream()
        .anyMatch(period -> from.compareTo(period.start()) <= 0 && period.end().compareTo(to) <= 0);
  }

  boolean isAuditing() {
    return auditing;
  }

  /** Returns whether an instance is known to hold a table that is not about to leave. */
  boolean isKeptInUse(Instance instance) {
    boolean deleting =
        currentAction
            .filter(Set.of(Action.DELETE_TABLE, Action.RECREATE_TABLE)::contains)
            .isPresent();
    return !deleting
        && target.model.liveTables().stream()
            .anyMatch(table -> table.instances.equals(Set.of(instance)));
  }

  /** Leaves out the tables of a cloned instance, which must stay in use. */
  void withMovableTable(Consumer<LiveTable> action) {
    withTable(
        table ->
            target.deployment.servers().stream()
                .flatMap(Server::misconfiguredInstances)
                .noneMatch(table.instances::contains),
        action);
  }

  void withTable(Consumer<LiveTable> action) {
    withTable(table -> true, action);
  }

  void withTable(Predicate<LiveTable> fit, Consumer<LiveTable> action) {
    pick(target.model.liveTables().stream().filter(fit).toList())
        .ifPresentOrElse(action, () -> log("skipped: no table fits"));
  }

  LiveTable sourceTable() {
    return source.orElseThrow().model.liveTables().get(0);
  }

  Optional<TableName> freeName() {
    return pick(freeNames().toList());
  }

  Optional<TableName> freeName(String account) {
    return pick(freeNames().filter(name -> name.account().equals(account)).toList());
  }

  private Stream<TableName> freeNames() {
    return names.stream().filter(name -> !target.model.tables.containsKey(name));
  }

  Clients clients() {
    return new Clients(this, target);
  }

  TableCommands tables() {
    return new TableCommands(this, target);
  }

  BackupCommands backups() {
    return new BackupCommands(this, target);
  }

  MigrationCommands migrations() {
    return new MigrationCommands(this, target);
  }

  ServerCommands servers() {
    return new ServerCommands(this, target);
  }

  /** Returns the random numbers of the current step. */
  SplittableRandom random() {
    return random;
  }

  boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  <T> Optional<T> pick(List<T> options) {
    return options.isEmpty()
        ? Optional.empty()
        : Optional.of(options.get(random.nextInt(options.size())));
  }

  Instance anyInstance() {
    return pick(List.of(Instance.values())).orElseThrow();
  }

  /** Returns a positive number that this run has not used. */
  long nextValue() {
    return ++lastValue;
  }

  String nextDeploymentName() {
    return String.valueOf(nextDeploymentName++);
  }

  int damageCount() {
    return damageCount;
  }

  Duration now() {
    return kernel.elapsed();
  }

  void sleep(Duration duration) {
    kernel.sleep(duration);
  }

  void log(String format, Object... arguments) {
    kernel.log(Trace.Level.STEPS, () -> format.formatted(arguments));
  }

  void debug(Supplier<String> text) {
    kernel.log(Trace.Level.DEBUG, text);
  }
}
