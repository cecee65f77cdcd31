package io.stillpoint.engine.admin.impl;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.DisasterRecovery;
import io.stillpoint.engine.backup.BackupService;
import io.stillpoint.engine.backup.RestoreSource;
import io.stillpoint.engine.backup.files.SavedState;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.table.RestoreSummary;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides which table of a name a deployment had when it was lost, and finds its latest data. */
final class SourceSelector {
  /**
   * What the store has for a table name.
   *
   * @param source null if there is nothing to restore
   * @param saved the table in the saved state, or null
   * @param damage why the latest data may be unreadable, or empty
   */
  record Choice(
      String account,
      String name,
      @Nullable RestoreSource source,
      SavedState.@Nullable Table saved,
      String damage) {}

  private final @Nullable SavedState state;
  private final Set<String> revoked = new HashSet<>();

  /** The tables of the other deployments, and of this server. */
  private final Set<TableId> foreign = new HashSet<>();

  private final RestoreSource.Listing listing;
  private final BackupService service;
  private final boolean unlisted;

  SourceSelector(BackupService service, NameRegistry registry, DisasterRecovery.Request request) {
    this.service = service;
    unlisted = request.unlisted();
    List<SavedState> states = SavedState.loadAll(service.stores().store());
    String own = service.findDeployment().orElse("");
    state = select(states, request.deployment(), own);
    for (SavedState each : states) {
      // A key may have been restored to another deployment, and revoked there.
      revoked.addAll(each.revoked());
      if (!each.deployment().equals(own)) {
        each.tables().forEach(table -> foreign.add(table.id()));
      }
    }
    registry.listAll(TableData.defaultDeadline()).forEach(row -> foreign.add(row.table()));
    listing = RestoreSource.list(service);
  }

  private @Nullable SavedState select(
      List<SavedState> states, @Nullable String requested, String own) {
    List<SavedState> candidates =
        states.stream()
            .filter(
                each ->
                    requested == null
                        ? !each.deployment().equals(own)
                        : each.deployment().equals(requested))
            .toList();
    // A state with recovered tables is that of a recovery, and not one to recover from.
    Optional<SavedState> original =
        states.stream()
            .filter(each -> requested == null && each.deployment().equals(own))
            .filter(each -> each.tables().stream().allMatch(table -> origin(table).isEmpty()))
            .findAny();
    if (candidates.size() == 1
        && original
            .filter(each -> unlisted || hadTables(each, candidates.get(0).time()))
            .isEmpty()) {
      return candidates.get(0);
    }
    if (candidates.isEmpty() && requested == null) {
      return original.orElse(null);
    }
    StringBuilder message =
        new StringBuilder(
            "Choose one of the store's " + states.size() + " deployments with --from:");
    for (SavedState each : states) {
      message.append(
          "%n  %s  last saved %s  tables: %d  keys: %d%s"
              .formatted(
                  each.deployment(),
                  each.time().truncatedTo(ChronoUnit.SECONDS),
                  each.tables().size(),
                  each.keys().size(),
                  each.deployment().equals(own) ? "  (this server)" : ""));
    }
    throw new AdminException(message.toString());
  }

  /** A deployment that had tables while another one was running is not its replacement. */
  private static boolean hadTables(SavedState state, Instant time) {
    return state.tables().stream()
        .map(SavedState.Table::definition)
        .anyMatch(table -> table != null && table.created().isBefore(time));
  }

  /** Returns whether this deployment has recovered a table before, and no repetition is wanted. */
  boolean isDone(RestoreSource source) {
    return !unlisted && service.wasRecovered(source.table().id());
  }

  boolean hasArchive(RestoreSource source) {
    return listing.sources().stream()
        .anyMatch(each -> each.backup() == null && each.table().id().equals(source.table().id()));
  }

  Optional<SavedState> state() {
    return Optional.ofNullable(state);
  }

  /** Returns the IDs of the keys that any deployment of the store has revoked. */
  Set<String> revoked() {
    return revoked;
  }

  /** Returns one choice for each name, ordered by account and name. */
  List<Choice> choices() {
    Map<String, List<RestoreSource>> sources =
        listing.sources().stream()
            .collect(Collectors.groupingBy(source -> RestoreSource.tableOf(source.folder())));
    Map<String, SavedState.Table> saved = new HashMap<>();
    state().stream()
        .flatMap(each -> each.tables().stream())
        .forEach(table -> saved.put(table.account() + "/" + table.name(), table));
    Set<String> names = new TreeSet<>(sources.keySet());
    names.addAll(saved.keySet());
    listing.damaged().forEach(damaged -> names.add(RestoreSource.tableOf(damaged.folder())));
    List<Choice> choices = new ArrayList<>();
    for (String name : names) {
      SavedState.Table table = saved.get(name);
      RestoreSource source = latest(sources.getOrDefault(name, List.of()), table).orElse(null);
      boolean wanted = source != null || table != null || state == null || unlisted;
      String damage =
          listing.damaged().stream()
              .filter(damaged -> wanted && RestoreSource.tableOf(damaged.folder()).equals(name))
              .filter(damaged -> source == null || damaged.time().isAfter(source.time()))
              .map(damaged -> damaged.problem() + " To use older data, remove " + damaged.folder())
              .collect(Collectors.joining(" "));
      String[] parts = name.split("/", -1);
      choices.add(new Choice(parts[0], parts[1], source, table, damage));
    }
    return choices;
  }

  private Optional<RestoreSource> latest(
      List<RestoreSource> sources, SavedState.@Nullable Table saved) {
    if (saved == null) {
      return newest(sources, this::isCreatedAfterSave)
          .or(
              () ->
                  newest(
                      sources,
                      source ->
                          (state == null || unlisted) && !foreign.contains(source.table().id())));
    }
    // A later namesake does not count, because a client may have created it on the new server.
    // Until a recovered table is backed up, its latest saved data is that of its origin.
    return newest(sources, source -> source.table().id().equals(saved.id()))
        .or(() -> newest(sources, source -> origin(saved).equals(Optional.of(source.table().id()))))
        .map(source -> unlisted ? followRecoveries(sources, source) : source);
  }

  /** Returns the data of the last table that was recovered from a source, and lost in turn. */
  private RestoreSource followRecoveries(List<RestoreSource> sources, RestoreSource source) {
    Optional<TableId> id = Optional.of(source.table().id());
    return newest(
            sources,
            next ->
                next.table().setting(RestoreSummary.ORIGIN).equals(id)
                    && !foreign.contains(next.table().id())
                    && state().orElseThrow().time().isBefore(next.table().created()))
        .map(next -> followRecoveries(sources, next))
        .orElse(source);
  }

  /** A deployment that had lived much longer than its last save would have saved again. */
  private boolean isCreatedAfterSave(RestoreSource source) {
    Instant created = source.table().created();
    return state != null
        && !foreign.contains(source.table().id())
        && created.isAfter(state.time())
        && created.isBefore(state.time().plus(StateSaver.HEARTBEAT.multipliedBy(2)));
  }

  private static Optional<RestoreSource> newest(
      List<RestoreSource> sources, Predicate<RestoreSource> filter) {
    return sources.stream()
        .filter(filter)
        .max(
            Comparator.comparing((RestoreSource source) -> source.table().created())
                .thenComparing(RestoreSource::time));
  }

  private static Optional<TableId> origin(SavedState.Table table) {
    return Optional.ofNullable(table.definition())
        .flatMap(definition -> definition.setting(RestoreSummary.ORIGIN));
  }

  /** Returns the later of the definitions in the saved state and in the source. */
  TableDefinition definition(Choice choice, RestoreSource source) {
    return Optional.ofNullable(choice.saved())
        .map(SavedState.Table::definition)
        .filter(saved -> saved.status() != TableStatus.CREATING)
        .filter(saved -> state != null && state.time().isAfter(source.time()))
        .orElse(source.table());
  }
}
