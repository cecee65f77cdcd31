package io.stillpoint.backup.admin;

import io.stillpoint.engine.admin.AccessDefinition;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Jobs;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Restores from the backup store alone (BKP-8). Methods block and throw {@link AdminException}.
 * Thread-safe.
 */
@org.osgi.annotation.versioning.ProviderType
public interface DisasterRecovery {
  /**
   * Describes an archive for point-in-time recovery.
   *
   * @param id names it in {@link #restoreToTime} and {@link Request#sources}
   * @param earliest the first restorable time; like {@code latest}, null if the archive is damaged
   * @param problem why the archive is of limited use, or empty
   */
  record Archive(
      String account,
      String table,
      String id,
      @Nullable Instant earliest,
      @Nullable Instant latest,
      String folder,
      Optional<String> problem) {}

  /**
   * Selects what to recover.
   *
   * @param deployment the ID of a saved state; null if there is only one candidate
   * @param instance null for each table's former instance, or else the configured placement
   * @param masterKey the absolute path of the lost master key; null to try this server's
   * @param unlisted whether to include the tables that the deployment did not have at its last save
   * @param sources the IDs of the backups and archives that the operator has chosen, at most one
   *     for each table name
   * @param from the store to read; null for the configured one
   */
  record Request(
      @Nullable String deployment,
      @Nullable String instance,
      @Nullable Path masterKey,
      boolean unlisted,
      Set<String> sources,
      @Nullable SourceStore from,
      Timing timing) {
    /** Creates a request for the latest cut. */
    public Request(
        @Nullable String deployment,
        @Nullable String instance,
        @Nullable Path masterKey,
        boolean unlisted,
        Set<String> sources,
        @Nullable SourceStore from) {
      this(deployment, instance, masterKey, unlisted, sources, from, new Timing(null, Set.of()));
    }

    public Request with(Timing other) {
      return new Request(deployment, instance, masterKey, unlisted, sources, from, other);
    }

    /** Creates a request that reads the configured store. */
    public Request(
        @Nullable String deployment,
        @Nullable String instance,
        @Nullable Path masterKey,
        boolean unlisted,
        Set<String> sources) {
      this(deployment, instance, masterKey, unlisted, sources, null);
    }

    /** Creates a request that chooses no source. */
    public Request(
        @Nullable String deployment,
        @Nullable String instance,
        @Nullable Path masterKey,
        boolean unlisted) {
      this(deployment, instance, masterKey, unlisted, Set.of());
    }
  }

  /**
   * Chooses the instant of the tables that have archives (BKP-15).
   *
   * @param time the latest time of their cut; null for the latest possible one. The tables are
   *     BLOCKED if the cut would be over a minute earlier
   * @param separately the tables that return to their own latest state instead, as TABLE or
   *     ACCOUNT/TABLE, or {@link #ALL}
   */
  record Timing(@Nullable Instant time, Set<String> separately) {
    public static final String ALL = "all";
  }

  /**
   * The instant to which several tables are restored.
   *
   * @param exact whether it splits no transaction, which files of 0.1.0 cannot ensure
   */
  record CutSummary(Instant time, boolean exact) {}

  /** What recovery does with a table or key. BLOCKED makes it incomplete; SKIP does not. */
  enum Action {
    RESTORE,
    RESTORING,
    RESTORED,
    SKIP,
    BLOCKED
  }

  /** Where the data of a table comes from. */
  enum SourceKind {
    BACKUP,
    ARCHIVE,
    NONE
  }

  /**
   * The plan for one table. Strings are empty where they do not apply.
   *
   * @param source the folder of the backup or archive
   * @param time the time of the data, or null
   * @param leftOutMillis how much later its latest data is; null unless the data is of the plan's
   *     cut
   * @param settings the names of the settings that a DynamoDB restore would leave out
   * @param pausedTtl the TTL attribute, while TTL awaits {@link #resumeTtl}
   * @param job the ID for {@link Jobs}, while RESTORING
   */
  record TableStep(
      String account,
      String table,
      Action action,
      String source,
      SourceKind sourceKind,
      @Nullable Instant time,
      @Nullable Long leftOutMillis,
      String instance,
      List<String> settings,
      String pausedTtl,
      String job,
      Optional<String> note) {}

  /** The plan for one access key. */
  record KeyStep(String name, Action action, Optional<String> note) {}

  /**
   * What remains to do. The deployment and its last save are null if the store has no state.
   *
   * @param cut null if no table takes part in one
   */
  record Plan(
      @Nullable String deployment,
      @Nullable Instant saved,
      @Nullable CutSummary cut,
      List<TableStep> tables,
      List<KeyStep> keys,
      Declared declared) {}

  /**
   * What the deployment's signed record held (BKP-13). {@link #start} applies none of it, because
   * it names the lost databases and functions or, in a drill, the live ones.
   *
   * @param declarations ordered by key, which puts instances before settings
   * @param triggers by ID, in their stored form
   * @param access the roles and issuers, by ID
   * @param problem why the record was not read, or empty
   */
  record Declared(
      List<Declaration> declarations,
      Map<String, String> triggers,
      Map<String, AccessDefinition> access,
      Optional<String> problem) {}

  /**
   * Asks for copies of several tables as of one cut (BKP-15).
   *
   * @param tables empty for all of the account's tables that have an archive of the time
   * @param time the latest time of the cut; null for the latest possible one
   * @param suffix follows each table's name in that of its copy
   * @param instance null for the configured placement
   */
  record GroupRequest(
      String account,
      List<String> tables,
      @Nullable Instant time,
      String suffix,
      @Nullable String instance) {}

  /**
   * The restores that a {@link GroupRequest} has started or found.
   *
   * @param tables the names of the copies
   * @param jobs the IDs for {@link Jobs} of those that are not complete
   * @param omitted the existing tables that a request for all has left out
   */
  record Group(CutSummary cut, List<String> tables, List<String> jobs, List<String> omitted) {}

  /** Returns the archives of all accounts, including those of deleted tables. */
  default List<Archive> archives() {
    return archives(null);
  }

  /** Returns the archives of a source store, or for null of the configured store. */
  List<Archive> archives(@Nullable SourceStore from);

  /** Returns the archives of all tables that have had a name, oldest first. */
  List<Archive> archives(String account, String table);

  /** Returns the sorted ACCOUNT/TABLE names of the archives, without reading them. */
  List<String> archivedTables();

  /**
   * Starts a restore as RestoreTableToPointInTime does, and returns the ID of its job.
   *
   * @param time null for the latest restorable time
   * @param archive the ID of the archive to use; null for that of the table's current history
   * @param instance null for the configured placement
   */
  default String restoreToTime(
      String account,
      String table,
      @Nullable Instant time,
      @Nullable String archive,
      String target,
      @Nullable String instance) {
    return restoreToTime(account, table, time, archive, target, instance, null);
  }

  /** Restores from an archive of a source store, or for null of the configured store. */
  String restoreToTime(
      String account,
      String table,
      @Nullable Instant time,
      @Nullable String archive,
      String target,
      @Nullable String instance,
      @Nullable SourceStore from);

  /**
   * Starts a restore job for each table. If any table cannot be restored to the cut, or another
   * table has the name of a copy, it starts none. Repeating the request with the time of the cut
   * starts only those that are missing.
   */
  Group restoreGroup(GroupRequest request);

  /** Compares the store with this server, and changes nothing. */
  default Plan plan(Request request) {
    return plan(request, List.of());
  }

  /** Like {@link #plan(Request)}, for a caller that restores declarations before {@link #start}. */
  Plan plan(Request request, List<Declaration> pending);

  /** Starts the restores of the plan, and restores its keys. Replaces nothing; may be repeated. */
  Plan start(Request request);

  /**
   * Enables TTL on the RESTORED tables that had it, which deletes their expired items. Leaves out
   * those on which it has been turned off since. If it fails for some tables, it still tries the
   * others, and then throws one error that names each.
   */
  void resumeTtl(Request request);
}
