package io.stillpoint.backup.recovery;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.BackupService;
import io.stillpoint.backup.admin.DisasterRecovery;
import io.stillpoint.backup.continuous.Listing;
import io.stillpoint.backup.continuous.Resolver;
import io.stillpoint.backup.continuous.RestoreSource;
import io.stillpoint.backup.files.Position;
import io.stillpoint.backup.files.SavedState;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.table.RestoreSummary;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.Throwables;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which table of a name a deployment had when it was lost, and finds its latest data. */
final class SourceSelector {
  /**
   * What the store has for a table name.
   *
   * @param source null if there is nothing to restore
   * @param saved the table in the saved state, or null
   * @param problem why the latest data is unknown or may be unreadable, or empty
   */
  record Choice(
      String account,
      String name,
      @Nullable RestoreSource source,
      SavedState.@Nullable Table saved,
      String problem) {}

  private final @Nullable SavedState state;
  private final Set<String> revoked = new HashSet<>();

  /** The tables of the other deployments, and of this server. */
  private final Set<TableId> foreign = new HashSet<>();

  private final Listing<RestoreSource> listing;
  private final Resolver resolver;
  private final String own;
  private final Set<String> supersededTimelines;

  /** The sources that the operator has chosen, by ACCOUNT/TABLE. */
  private final Map<String, RestoreSource> chosen = new HashMap<>();

  private final BackupService service;
  private final boolean includeDeleted;

  SourceSelector(BackupService service, NameRegistry registry, DisasterRecovery.Request request) {
    this.service = service;
    includeDeleted = request.unlisted();
    List<SavedState> states = SavedState.loadAll(service.stores().store());
    own = service.findDeployment().orElse("");
    state = select(states, request.deployment(), own);
    for (SavedState each : states) {
      // A key may have been restored to another deployment, and revoked there.
      revoked.addAll(each.revoked());
      if (!each.deployment().equals(own)) {
        each.tables().forEach(table -> foreign.add(table.id()));
      }
    }
    registry.listAll(TableData.defaultDeadline()).forEach(row -> foreign.add(row.table()));
    listing = Listing.all(service.stores().store());
    resolver = service.continuous().resolver(states);
    supersededTimelines = service.continuous().timelines().superseded(states);
    request.sources().forEach(this::choose);
  }

  private void choose(String id) {
    RestoreSource source =
        listing.sources().stream()
            .filter(each -> each.id().equals(id) && each.hasData())
            .findAny()
            .orElseThrow(
                () ->
                    new AdminException(
                        "The store has no usable backup or archive '"
                            + id
                            + "'. See backup:list and archive:list."));
    if (chosen.put(RestoreSource.tableOf(source.folder()), source) != null) {
      throw new AdminException(
          "Choose only one backup or archive of '" + source.table().name() + "'.");
    }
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
    // A deployment with tables of its own need not be the other one's replacement.
    if (candidates.size() == 1
        && original.filter(each -> includeDeleted || !each.tables().isEmpty()).isEmpty()) {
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

  /** Returns whether this deployment has recovered a table before, and no repetition is wanted. */
  boolean isDone(RestoreSource source) {
    return !includeDeleted && service.wasRecovered(source.table().id());
  }

  /** Returns whether the last archive of a source's table can restore it. */
  boolean hasArchive(RestoreSource source) {
    return ofSameTable(source).stream()
        .filter(each -> !(each instanceof RestoreSource.Backup))
        .max(RestoreSource.ORDER)
        .filter(RestoreSource::hasData)
        .isPresent();
  }

  /** Returns whether a source's database was rolled back or replaced after it had been read. */
  boolean predatesRollback(RestoreSource source) {
    Position position = source.position();
    return position != null && supersededTimelines.contains(position.timeline());
  }

  boolean hasForked(RestoreSource source) {
    return Resolver.hasForked(ofSameTable(source));
  }

  private List<RestoreSource> ofSameTable(RestoreSource source) {
    return Resolver.ofTable(listing.sources(), source.table().id());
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
    return names.stream()
        .map(name -> choice(name, sources.getOrDefault(name, List.of()), saved.get(name)))
        .toList();
  }

  private Choice choice(
      String name, List<RestoreSource> sources, SavedState.@Nullable Table saved) {
    String[] parts = name.split("/", -1);
    if (chosen.containsKey(name)) {
      return new Choice(parts[0], parts[1], chosen.get(name), saved, "");
    }
    try {
      List<RestoreSource> table = lostTable(sources, saved);
      RestoreSource source = resolver.latest(withData(table)).orElse(null);
      if (source == null && !table.isEmpty()) {
        return new Choice(
            parts[0], parts[1], null, saved, "Its archive has no complete base copy.");
      }
      boolean wanted = source != null || saved != null || state == null || includeDeleted;
      return new Choice(parts[0], parts[1], source, saved, wanted ? damage(name) : "");
    } catch (BackupException undecided) {
      return new Choice(parts[0], parts[1], null, saved, Throwables.message(undecided));
    }
  }

  private String damage(String name) {
    return listing.damaged().stream()
        .filter(damaged -> RestoreSource.tableOf(damaged.folder()).equals(name))
        .map(
            damaged ->
                damaged.problem().getMessage()
                    + " To use other data, choose it with --use, or remove "
                    + damaged.folder())
        .collect(Collectors.joining(" "));
  }

  /** Returns the sources of the table to restore under a name. */
  private List<RestoreSource> lostTable(
      List<RestoreSource> sources, SavedState.@Nullable Table saved) {
    List<RestoreSource> gone =
        sources.stream().filter(source -> !foreign.contains(source.table().id())).toList();
    List<RestoreSource> known = tableAtLoss(sources, gone, saved);
    if (state != null && !includeDeleted) {
      // A later namesake does not count, because a client may have created it on the new server.
      return known;
    }
    if (saved == null && known.isEmpty()) {
      return resolver.lastTable(gone);
    }
    List<RestoreSource> later = gone.stream().filter(source -> mayFollow(source, known)).toList();
    if (later.isEmpty()) {
      return known;
    }
    // With the recovery, the name has passed to this deployment.
    if (!known.isEmpty()
        && service.wasRecovered(known.get(0).table().id())
        && later.stream().anyMatch(this::isOwn)) {
      return resolver.lastTable(later);
    }
    throw Resolver.competingTables(Stream.concat(known.stream(), later.stream()).toList());
  }

  /** Returns the sources of the table that the selected deployment last had under a name. */
  private List<RestoreSource> tableAtLoss(
      List<RestoreSource> sources, List<RestoreSource> gone, SavedState.@Nullable Table saved) {
    List<RestoreSource> createdAfterSave =
        gone.stream()
            .filter(
                source ->
                    beganAfterSave(source)
                        && (saved == null || !source.table().id().equals(saved.id())))
            .toList();
    if (!createdAfterSave.isEmpty() || saved == null) {
      return resolver.lastTable(createdAfterSave);
    }
    List<RestoreSource> listed = withData(Resolver.ofTable(sources, saved.id()));
    // Until a recovered table is backed up, its latest saved data is that of its origin.
    return listed.isEmpty()
        ? origin(saved).map(id -> Resolver.ofTable(sources, id)).orElse(listed)
        : listed;
  }

  /** Returns whether a source may be of a table that took the name in another deployment later. */
  private boolean mayFollow(RestoreSource source, List<RestoreSource> known) {
    boolean isKnown = !Resolver.ofTable(known, source.table().id()).isEmpty();
    if (isKnown || source.deployment().equals(state().map(SavedState::deployment))) {
      return false;
    }
    if (source.position() == null) {
      // The clock only decides whether to ask.
      return known.stream()
          .allMatch(each -> source.table().created().isAfter(each.table().created()));
    }
    return isOwn(source) || known.stream().allMatch(each -> each.era() < source.era());
  }

  private boolean isOwn(RestoreSource source) {
    return source.deployment().equals(Optional.of(own));
  }

  private boolean beganAfterSave(RestoreSource source) {
    Position position = source.position();
    return state != null && position != null && position.follows(state);
  }

  private static List<RestoreSource> withData(List<RestoreSource> sources) {
    return sources.stream().filter(RestoreSource::hasData).toList();
  }

  private static Optional<TableId> origin(SavedState.Table table) {
    return Optional.ofNullable(table.definition())
        .flatMap(definition -> definition.setting(RestoreSummary.ORIGIN));
  }

  /** Returns the later of the definitions in the saved state and in the source. */
  TableDefinition definition(Choice choice, RestoreSource source) {
    TableId table = source.table().id();
    return Optional.ofNullable(choice.saved())
        .filter(saved -> saved.id().equals(table) || origin(saved).equals(Optional.of(table)))
        .map(SavedState.Table::definition)
        .filter(saved -> saved.status() != TableStatus.CREATING && !beganAfterSave(source))
        .orElse(source.table());
  }
}
