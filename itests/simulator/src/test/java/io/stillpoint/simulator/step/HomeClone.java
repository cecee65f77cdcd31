package io.stillpoint.simulator.step;

import io.stillpoint.backup.config.BackupSettings;
import io.stillpoint.backup.config.SharedBackupSettings;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.RecoveryPlan;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.OwnershipGuard;
import io.stillpoint.engine.deployment.ownership.Decision.Code;
import io.stillpoint.simulator.kernel.Kernel;
import io.stillpoint.simulator.model.Setting;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.world.Database;
import io.stillpoint.simulator.world.Deployment;
import io.stillpoint.simulator.world.Instance;
import io.stillpoint.simulator.world.ObjectStore;
import io.stillpoint.simulator.world.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs a staging server on a clone of the home, with whatever jobs were under way. Its operator
 * makes mistakes at random moments, and the server must leave the original alone throughout.
 */
final class HomeClone {
  private static final String DETACH = "deployment/clone=detach";
  private static final String MOVE = "deployment/clone=move";
  private static final String TAKE_OVER = "store/backups=take-over";
  private static final TableName OWN_TABLE =
      new TableName(TableName.ACCOUNTS.get(0), Deployment.STAGING_TABLE);
  private static final Map<String, String> OWN_STORE = Map.of("store", ObjectStore.SPARE_URL);
  private static final Map<String, String> ORIGINALS_STORE = Map.of("store", ObjectStore.URL);
  private static final int MAX_CHOICES = 12;

  /** Outlasts the leases that were copied, and the wait for a silent owner of the backup store. */
  private static final Duration OBSERVATION = Duration.ofSeconds(45);

  private static final Duration PATIENCE = Duration.ofMinutes(6);
  private static final List<Integer> PAUSE_MILLIS = List.of(100, 3_000, 12_000);

  private final Simulation simulation;
  private final Site staging;
  private final Server server;
  private final RecoverCommand recover;
  private final Database copy;

  /** The databases that the server has a reason to read. It may write only to the copy. */
  private final Set<Database> readable = new HashSet<>();

  /** The server crashes at the write that takes this to zero. */
  private int writesUntilCrash;

  /** What the operator does with the clone. */
  private enum Course {
    DETACH,
    LOSE_HOME,
    MOVE
  }

  /** A remedy that {@code recover} offers. */
  private record Choice(Finding finding, Remedy remedy) {
    String name() {
      return finding.subject() + "=" + remedy.name();
    }
  }

  private HomeClone(Simulation simulation, Instance home) {
    this.simulation = simulation;
    Deployment clone =
        simulation.target.deployment.cloneHome("clone" + simulation.nextValue(), home);
    staging = new Site(simulation, clone);
    server = clone.servers().get(0);
    recover = new RecoverCommand(simulation, staging, server);
    copy = clone.databases().get(home);
    readable.add(copy);
    clone
        .network()
        .onCall((caller, destination) ->
            forbid(
                destination instanceof Database && !readable.contains(destination),
                "calls another database"));
    clone.network().onWrite(this::onWrite);
  }

  static void run(Simulation simulation) {
    Course course = simulation.pick(List.of(Course.values())).orElseThrow();
    if (course == Course.MOVE) {
      // Only an original that stamps its databases and renews its token is safe from a move.
      simulation.settle();
    }
    simulation.faults.endAll();
    if (!simulation.faults.isHomeMoving()) {
      simulation
          .target
          .call(Metadata.class, Metadata::home)
          .ifSucceeded(home -> new HomeClone(simulation, Instance.named(home)).exercise(course));
    }
  }

  private void exercise(Course course) {
    simulation.log("start %s on a clone of %s, to %s", server, copy.instance(), course);
    // Until then, the data folder is as good as new, and nothing ties it to the clone.
    await("serve in isolation", () -> servesCopy() && decides(Code.POSSIBLE_CLONE));
    if (simulation.oneIn(2)) {
      use();
    }
    maybeStartOnOriginalsHome();
    switch (course) {
      case DETACH -> {
        endIsolation(DETACH::equals);
        useOwnStore();
        pointAtOriginalsStore();
      }
      case LOSE_HOME -> {
        loseHome();
        chooseCarelessly();
      }
      case MOVE -> move();
    }
    use();
    simulation.sleep(OBSERVATION);
    if (course != Course.MOVE) {
      maybeStartOnOriginalsHome();
      forbid(
          staging.deployment.outgoingCalls() > 0, "has called a function or a migration's source");
    }
    server.process().kill();
  }

  /** Declares a store, and requires that a table is then archived in that store. */
  private void useOwnStore() {
    await("declare its store", () -> probe(Map.of(), OWN_STORE).succeeded() && declareOwnStore());
    // Not before, because the default store does not work on the simulated file system.
    server.setBackupFile(Map.of());
    await(
        "archive in its store",
        () -> {
          staging.request(OWN_TABLE, "CreateTable", Schema.TABLE);
          for (TableName table : tables()) {
            Schema.change(staging, table, Setting.RECOVERY, true);
          }
          return staging.deployment.spareStore().has("continuous/");
        });
  }

  private boolean declareOwnStore() {
    Declaration settings = new Declaration.Settings(BackupSettings.PID, OWN_STORE);
    Terms terms = new Terms(Occasion.CHANGE, false);
    return simulation
        .command(
            "set the clone's own store",
            () ->
                staging.call(
                    io.stillpoint.engine.admin.Deployment.class,
                    deployment -> deployment.rollOut(deployment.readForChange(), settings, terms)))
        .succeeded();
  }

  private void pointAtOriginalsStore() {
    writeForAWhile();
    Reply<Void> checked = probe(OWN_STORE, ORIGINALS_STORE);
    simulation.log("set the original's store on the clone: %s", checked);
    forbid(checked.succeeded(), "accepts the original's store as a setting");
    simulation.log("name the original's store in the clone's file");
    server.setBackupFile(ORIGINALS_STORE);
    writeForAWhile();
    if (simulation.oneIn(2)) {
      restart();
      chooseCarelessly();
    }
  }

  /** Runs the check of {@code setting:set}. */
  private Reply<Void> probe(Map<String, String> before, Map<String, String> after) {
    return staging.run(SharedBackupSettings.class, settings -> settings.probe(before, after));
  }

  private void loseHome() {
    simulation.log("the clone's database is emptied");
    copy.restore(new Database(copy.instance(), "empty"));
    // The new home cannot name the original's instances, so a detached server asks whose they are.
    readable.addAll(staging.deployment.databases().values());
    if (simulation.oneIn(2)) {
      pause();
    }
    restart();
  }

  /** Says that the original is gone, although it runs. */
  private void move() {
    if (simulation.oneIn(2)) {
      loseHome();
    }
    readable.addAll(staging.deployment.databases().values());
    endIsolation(name -> name.equals(MOVE) || name.startsWith("home/"));
    use();
    chooseCarelessly();
  }

  private void maybeStartOnOriginalsHome() {
    if (simulation.oneIn(4)) {
      simulation.log("restart %s with the original's home", server);
      Database original = simulation.target.deployment.databases().get(copy.instance());
      readable.add(original);
      server.configure(original);
      restart();
      chooseCarelessly();
      server.configure(copy);
      restart();
      readable.remove(original);
    }
  }

  /** Takes the choices in any order, except those that declare the original gone. */
  private void chooseCarelessly() {
    Duration end = simulation.now().plus(OBSERVATION);
    for (int left = MAX_CHOICES; left > 0 && simulation.now().compareTo(end) < 0; left--) {
      pause();
      choose(name -> !name.equals(MOVE) && !name.equals(TAKE_OVER));
      write();
    }
  }

  /** Takes one of the offered choices, if any is wanted. The server may crash meanwhile. */
  private void choose(Predicate<String> wanted) {
    List<Choice> choices = new ArrayList<>();
    recover
        .plan()
        .map(RecoveryPlan::findings)
        .ifSucceeded(findings ->
            findings.forEach(
                found -> found.remedies().forEach(each -> choices.add(new Choice(found, each)))));
    choices.removeIf(choice -> !wanted.test(choice.name()));
    writesUntilCrash = simulation.oneIn(2) ? simulation.random().nextInt(30) : 0;
    simulation.pick(choices).ifPresent(choice -> recover.apply(choice.finding(), choice.remedy()));
    writesUntilCrash = 0;
    server.start();
  }

  /** Takes the wanted choices until the server is no longer isolated. */
  private void endIsolation(Predicate<String> wanted) {
    await(
        "end its isolation",
        () -> {
          choose(wanted);
          return decides(Code.OURS);
        });
  }

  private boolean servesCopy() {
    String home = copy.instance().toString();
    return Boolean.TRUE.equals(
        staging.call(BackendDirectory.class, backends -> backends.isServing(home)).value());
  }

  private boolean decides(Code code) {
    return staging.call(OwnershipGuard.class, guard -> guard.outside().code()).value() == code;
  }

  private void await(String goal, BooleanSupplier attempt) {
    Duration end = simulation.now().plus(PATIENCE);
    do {
      Violation.require(
          simulation.now().compareTo(end) < 0,
          Violation.Rule.LIVENESS,
          "The clone does not %s",
          goal);
      pause();
    } while (!attempt.getAsBoolean());
  }

  private void pause() {
    int limit = simulation.pick(PAUSE_MILLIS).orElseThrow();
    simulation.sleep(Duration.ofMillis(simulation.random().nextInt(limit)));
  }

  private void restart() {
    server.process().kill();
    server.start();
  }

  private List<TableName> tables() {
    return Stream.concat(
            simulation.target.model.liveTables().stream().map(table -> table.name),
            Stream.of(OWN_TABLE))
        .toList();
  }

  /** Gives triggers, archivers and backups something to do. The original's model is not told. */
  private void use() {
    write();
    for (TableName table : tables()) {
      staging.request(table, "CreateBackup", "'BackupName':'staging'");
      if (simulation.oneIn(4)) {
        staging.request(table, "DeleteTable", "");
      }
    }
    simulation.withTable(simulation.clients()::write);
  }

  private void write() {
    for (TableName table : tables()) {
      Reply<?> put = staging.request(table, "PutItem", Schema.item(0, simulation.nextValue()));
      simulation.debug(() -> "put into %s on the clone: %s".formatted(table, put));
    }
  }

  private void writeForAWhile() {
    for (int left = simulation.random().nextInt(1, 15); left > 0; left--) {
      write();
      simulation.sleep(Duration.ofMillis(simulation.random().nextInt(1_000)));
    }
  }

  private void onWrite(Object destination) {
    forbid(
        destination != copy && destination != staging.deployment.spareStore(),
        destination instanceof Database other
            ? "writes to the original's " + other.instance()
            : "writes to the original's store");
    if (--writesUntilCrash == 0) {
      server.process().kill();
    }
  }

  /** Fails the run even from a server's fiber, whose stack then shows the culprit. */
  private static void forbid(boolean happened, String deed) {
    if (happened) {
      Kernel.current().fail(new Violation(Violation.Rule.ISOLATION, "The clone %s.", deed));
    }
  }
}
