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
      @Nullable SourceStore from) {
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
      String instance,
      List<String> settings,
      String pausedTtl,
      String job,
      Optional<String> note) {}

  /** The plan for one access key. */
  record KeyStep(String name, Action action, Optional<String> note) {}

  /** What remains to do. The deployment and its last save are null if the store has no state. */
  record Plan(
      @Nullable String deployment,
      @Nullable Instant saved,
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
