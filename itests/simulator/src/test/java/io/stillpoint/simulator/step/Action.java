package io.stillpoint.simulator.step;

import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.Setting;
import io.stillpoint.simulator.model.Table;
import io.stillpoint.simulator.model.TableName;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What clients and operators do. An action does nothing if no table is fit for it. */
public enum Action implements StepKind {
  WRITE(Actor.CLIENT, 10, on -> on.withTable(on.clients()::write)),
  TRANSACT(Actor.CLIENT, 4, on -> on.withTable(on.clients()::transact)),
  /** Is generated only before a loss, because the tables can then no longer be swapped singly. */
  TRANSACT_ACROSS(Actor.CLIENT, 0, on -> on.clients().transactAcrossTables()),
  PUT_EXPIRING(Actor.CLIENT, 1, on -> on.withTable(on.clients()::putExpiring)),
  GET(Actor.CLIENT, 2, on -> on.withTable(on.clients()::get)),
  SCAN(
      Actor.CLIENT,
      2,
      on -> on.withTable(table -> on.log("scan %s: %s", table, on.clients().scan(table)))),
  SCAN_SLOWLY(Actor.CLIENT, 3, on -> on.withTable(on.clients()::scanSlowly)),
  QUERY_INDEX(Actor.CLIENT, 2, Action::queryIndex),
  READ_STREAM(Actor.CLIENT, 2, Action::readStream),
  WRITE_SOURCE(
      Actor.CLIENT,
      3,
      on -> on.source.ifPresent(site -> new Clients(on, site).write(on.sourceTable()))),
  /** Is generated only right after a fault's step. */
  WRITE_BEFORE_FAULT(Actor.CLIENT, 0, Action::writeBeforeFault),
  /** Is generated only after some of the steps that start a migration. */
  WATCH_NEW_COPY(
      Actor.CLIENT,
      0,
      on ->
          on.source
              .flatMap(site -> on.freeName(on.sourceTable().name.account()))
              .ifPresent(name -> new CopyWatch(on, on.target, name).run())),

  CREATE_TABLE(Actor.OPERATOR, 2, on -> on.freeName().ifPresent(on.tables()::create)),
  RECREATE_TABLE(Actor.OPERATOR, 2, on -> on.withMovableTable(on.tables()::recreate)),
  DELETE_TABLE(Actor.OPERATOR, 1, on -> on.withMovableTable(on.tables()::delete)),
  TOGGLE_INDEX(Actor.OPERATOR, 2, on -> toggle(on, Setting.INDEX)),
  TOGGLE_TTL(Actor.OPERATOR, 2, on -> toggle(on, Setting.TTL)),
  TOGGLE_STREAM(Actor.OPERATOR, 2, on -> toggle(on, Setting.STREAM)),
  TOGGLE_RECOVERY(Actor.OPERATOR, 3, on -> toggle(on, Setting.RECOVERY)),
  TOGGLE_POLICY(Actor.OPERATOR, 2, on -> toggle(on, Setting.POLICY)),
  SWAP(Actor.OPERATOR, 4, on -> on.withMovableTable(on.tables()::swap)),
  SWAP_BACK(Actor.OPERATOR, 2, on -> on.withTable(Action::mayBeInSwap, on.tables()::swapBack)),
  SWAP_ABORT(Actor.OPERATOR, 2, on -> on.withMovableTable(on.tables()::swapAndAbort)),
  SWAP_FINISH(Actor.OPERATOR, 3, on -> on.withTable(Action::mayBeInSwap, on.tables()::finishSwap)),
  SWAP_SOURCE(Actor.OPERATOR, 2, Action::swapSource),
  BACK_UP(Actor.OPERATOR, 3, on -> on.withTable(on.backups()::backUp)),
  BACK_UP_DURING_WRITES(Actor.OPERATOR, 2, on -> on.withTable(on.backups()::backUpDuringWrites)),
  DELETE_BACKUP(Actor.OPERATOR, 1, on -> on.withTable(on.backups()::backUpAndDelete)),
  RESTORE_AFTER_WAKE_UP(
      Actor.OPERATOR, 2, on -> restoreArchive(on, on.backups()::restoreAfterWakeUp)),
  RESTORE_BACKUP(Actor.OPERATOR, 2, on -> on.backups().restoreAnyBackup()),
  RESTORE_LATEST(Actor.OPERATOR, 2, on -> restoreArchive(on, on.backups()::restoreLatest)),
  RESTORE_TO_TIME(Actor.OPERATOR, 2, on -> restoreArchive(on, on.backups()::restoreToAnyTime)),
  RESTORE_GROUP(
      Actor.OPERATOR,
      2,
      on ->
          on.withTable(
              table -> table.restorableFrom.isPresent(),
              table -> new GroupRestores(on, table.name.account()).run())),
  RESTORE_ALL(Actor.OPERATOR, 1, on -> on.backups().restoreDeletedTables()),
  MIGRATE(
      Actor.OPERATOR,
      3,
      on -> on.source.flatMap(site -> on.freeName()).ifPresent(on.migrations()::start)),
  MIGRATION_FINISH(Actor.OPERATOR, 4, on -> withMigration(on, on.migrations()::finish)),
  MIGRATION_ABORT(Actor.OPERATOR, 2, on -> withMigration(on, on.migrations()::abort)),
  VERIFY(Actor.OPERATOR, 1, on -> on.withTable(table -> on.tables().verify(table, false))),
  REPAIR(Actor.OPERATOR, 1, on -> on.withTable(table -> on.tables().verify(table, true))),
  FOLLOW_REMEDY(Actor.OPERATOR, 2, on -> new SafeRemedies(on, on.target).follow()),
  MOVE_HOME(Actor.OPERATOR, 1, on -> on.servers().moveHome()),
  RESTART(Actor.OPERATOR, 1, on -> on.servers().restart()),
  REPLACE_SERVER(Actor.OPERATOR, 1, Action::replaceServer),
  RESET_LOCAL_STATE(Actor.OPERATOR, 1, Action::resetLocalState),
  DISMISS_SERVER(Actor.OPERATOR, 1, on -> on.servers().dismiss()),
  ROLL_OUT(Actor.OPERATOR, 2, on -> new PluginCommands(on, on.target).rollOutAndInterfere()),
  /** A run begins in the format of 0.1.0 if its plan has this step. */
  FINALIZE_UPGRADE(Actor.OPERATOR, 1, on -> new StoredValues(on, on.target).finalizeUpgrade()),
  CREATE_TRIGGER(
      Actor.OPERATOR,
      3,
      on ->
          on.withTable(
              table -> table.has(Setting.STREAM), new TriggerCommands(on, on.target)::replace)),
  REPLACE_OPERATOR(Actor.OPERATOR, 1, on -> on.servers().replaceOperator()),
  REPLACE_ROLE(Actor.OPERATOR, 1, on -> new RoleCommands(on, on.target).replace()),
  REVOKE_SESSIONS(Actor.OPERATOR, 1, on -> new RoleCommands(on, on.target).revokeSessions()),
  CREATE_KEY(Actor.OPERATOR, 1, on -> on.servers().createKey()),
  REVOKE_KEY(
      Actor.OPERATOR,
      1,
      on -> on.pick(on.target.model.activeKeys).ifPresent(on.servers()::revokeKey)),

  WAIT(Actor.SIMULATOR, 10, on -> on.sleep(Duration.ofMillis(on.random().nextInt(8_000)))),
  STOP_FUNCTIONS(
      Actor.SIMULATOR,
      1,
      on -> on.target.deployment.functions().stopFor(Duration.ofSeconds(on.random().nextInt(40)))),
  CLONE_HOME(Actor.SIMULATOR, 1, HomeClone::run),
  DAMAGE_ITEM(Actor.SIMULATOR, 1, Action::damageItem),
  /** Takes minutes, so it is generated only at the end of some plans. */
  LOSE_BACKUP_FILES(Actor.SIMULATOR, 0, Action::loseBackupFiles),
  DUMP(Actor.SIMULATOR, 3, on -> on.faults.dumpAll()),
  SETTLE(Actor.SIMULATOR, 2, Simulation::settle),
  LEAP(Actor.SIMULATOR, 1, Simulation::leap);

  public enum Actor {
    CLIENT,
    OPERATOR,
    SIMULATOR
  }

  private final Actor actor;
  private final int weight;
  private final Consumer<Simulation> code;

  Action(Actor actor, int weight, Consumer<Simulation> code) {
    this.actor = actor;
    this.weight = weight;
    this.code = code;
  }

  public static List<Action> of(Actor actor) {
    return Stream.of(values()).filter(action -> action.actor == actor).toList();
  }

  @Override
  public int weight() {
    return weight;
  }

  /** Returns the commands that this one makes possible. The generator favors them next. */
  List<Action> sequels() {
    return switch (this) {
      case SWAP, SWAP_BACK -> List.of(SWAP_BACK, SWAP_FINISH);
      case BACK_UP -> List.of(RESTORE_BACKUP);
      case DELETE_TABLE -> List.of(CREATE_TABLE, RESTORE_BACKUP, RESTORE_ALL);
      case MIGRATE -> List.of(SWAP_SOURCE, MIGRATION_FINISH, MIGRATION_ABORT);
      case SWAP_SOURCE, MIGRATION_FINISH -> List.of(MIGRATION_FINISH);
      case REPLACE_ROLE -> List.of(REVOKE_SESSIONS);
      case CREATE_KEY -> List.of(REVOKE_KEY);
      default -> List.of();
    };
  }

  /** Returns whether its command is rare, or follows preparations that use up the armed faults. */
  boolean needsOwnFaults() {
    return switch (this) {
      case RECREATE_TABLE,
          SWAP_ABORT,
          DELETE_BACKUP,
          MIGRATION_FINISH,
          MIGRATION_ABORT,
          RESTORE_GROUP ->
          true;
      default -> false;
    };
  }

  void perform(Simulation simulation) {
    code.accept(simulation);
  }

  /** The fault strikes before streams, archives and migrations have passed the write on. */
  private static void writeBeforeFault(Simulation on) {
    if (!on.target.model.names(Table.Migrating.class).isEmpty() && !on.oneIn(4)) {
      on.faults.strikeAfterWrite(on.source.orElseThrow(), on.sourceTable());
    } else {
      on.withTable(table -> on.faults.strikeAfterWrite(on.target, table));
    }
  }

  private static void replaceServer(Simulation on) {
    on.settle();
    on.servers().replace();
  }

  private static void resetLocalState(Simulation on) {
    on.settle();
    on.servers().resetLocalState();
  }

  private static void damageItem(Simulation on) {
    on.settle();
    on.withTable(new StoredValues(on, on.target)::damageItem);
  }

  private static void loseBackupFiles(Simulation on) {
    on.settle();
    on.withTable(new LostBackups(on)::run);
  }

  private static void queryIndex(Simulation on) {
    int key = on.random().nextInt(Schema.INDEX_KEYS);
    on.withTable(
        table -> table.has(Setting.INDEX),
        table -> on.log("query the index of %s: %s", table, on.clients().queryIndex(table, key)));
  }

  private static void readStream(Simulation on) {
    on.withTable(
        table -> table.has(Setting.STREAM),
        table ->
            on.log("read the stream of %s: %s", table, new Streams(on, on.target).consume(table)));
  }

  private static void toggle(Simulation on, Setting setting) {
    on.withTable(table -> on.tables().toggle(table, setting));
  }

  private static boolean mayBeInSwap(LiveTable table) {
    return table.instances.size() > 1;
  }

  private static void swapSource(Simulation on) {
    on.source
        .map(site -> new TableCommands(on, site))
        .ifPresent(commands -> {
          if (mayBeInSwap(on.sourceTable()) && on.oneIn(2)) {
            commands.swapBack(on.sourceTable());
          } else {
            commands.swap(on.sourceTable());
          }
        });
  }

  private static void restoreArchive(Simulation on, BiConsumer<LiveTable, TableName> restore) {
    on.withTable(
        table -> table.restorableFrom.isPresent(),
        table -> on.freeName(table.name.account()).ifPresent(name -> restore.accept(table, name)));
  }

  private static void withMigration(Simulation on, Consumer<TableName> command) {
    on.pick(on.target.model.names(Table.Migrating.class)).ifPresent(command);
  }
}
