package io.stillpoint.backup.recovery;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.config.BackupStores;
import io.stillpoint.backup.config.StoreAccess;
import io.stillpoint.backup.config.StoreAccess.Forked;
import io.stillpoint.backup.config.StoreOwner;
import io.stillpoint.backup.files.Fork;
import io.stillpoint.backup.files.SavedState;
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.engine.access.KeyRecovery;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.deployment.signed.RecordEvidence;
import io.stillpoint.engine.feature.FeatureHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Tells {@code recover} that the backup store has seen another history of this deployment. */
@Component(service = FindingSource.class)
public final class StoreFindings implements FindingSource {
  private static final String SUBJECT = "store/backups";
  private static final String ROLLED_BACK =
      "The backup store has seen a history that the home instance has lost in a rollback.";
  private static final String RETENTION =
      " The other history's backups and archives stay restorable, and expire as usual from now on.";
  private static final String LOST_TABLES =
      """

      Only the other history has these tables: %s. Unless a table has a finding of its own, restore it afterward:
        backup:restore TABLE TABLE --time latest   (if archive:list shows it)
        backup:restore BACKUP TABLE                (if backup:list shows it)
      Then set its point-in-time recovery, TTL, stream, tags and deletion protection again.""";

  private final FeatureHost host;
  private final BackupStores stores;
  private final StoreOwner owner;
  private final StoreTakeover takeover;
  private final StateSaver saver;
  private final KeyRecovery keys;
  private final RecordEvidence evidence;

  @Activate
  public StoreFindings(
      @Reference FeatureHost host,
      @Reference BackupStores stores,
      @Reference StoreTakeover takeover,
      @Reference StateSaver saver,
      @Reference KeyRecovery keys,
      @Reference RecordEvidence evidence) {
    this.host = host;
    this.stores = stores;
    this.takeover = takeover;
    this.saver = saver;
    this.keys = keys;
    this.evidence = evidence;
    owner = new StoreOwner(host, stores);
  }

  @Override
  public Finding.Area area() {
    return Finding.Area.BACKUP_STORE;
  }

  @Override
  public List<Finding> findings() {
    BackupStore store = stores.store();
    StoreAccess access = owner.examine(store);
    if (access instanceof StoreAccess.Isolated) {
      return List.of();
    } else if (access instanceof StoreAccess.Detached detached) {
      return List.of(new Finding(SUBJECT, detached.problem(), List.of()));
    }
    List<String> forks = Fork.keys(store, host.deploymentId());
    List<SavedState> lost = new ArrayList<>();
    forks.forEach(key -> Fork.loadIntact(store, key).map(Fork::state).ifPresent(lost::add));
    if (access instanceof Forked forked) {
      SavedState.loadIntact(store, host.deploymentId()).ifPresent(lost::add);
      return List.of(beforeTakeover(store, forked, forks, describeLosses(lost)));
    }
    return forks.isEmpty()
        ? List.of()
        : List.of(rolledBack(describeLosses(lost), () -> release(store, forks)));
  }

  private Finding beforeTakeover(
      BackupStore store, Forked forked, List<String> forks, String losses) {
    Runnable action =
        () -> {
          takeover.takeOver(store, forked);
          List<String> all = new ArrayList<>(forks);
          all.add(Fork.key(host.deploymentId(), forked.stored()));
          release(store, all);
        };
    boolean contested = takeover.hasSeenRival(forked);
    if (forked.newTimeline() && !contested) {
      return rolledBack(losses, action);
    }
    String problem =
        contested
            ? "Another copy of this deployment has been writing to the backup store, so this one"
                + " makes no backups or archives. If this one is the copy, give it a store of its own."
            : "The backup store is ahead of the home instance, which was rolled back or is a copy."
                + " Unless another copy still writes there, backups resume within a minute.";
    String effect =
        "Takes the backup store over now. Any other copy stops making backups." + RETENTION;
    return new Finding(
        SUBJECT,
        problem + losses,
        List.of(new Remedy("take-over", effect, Remedy.Kind.CHOICE, action)));
  }

  /** The remedy reads the same before and after the takeover, which may precede a confirmation. */
  private static Finding rolledBack(String losses, Runnable action) {
    String effect = "Keeps backing up the current timeline." + RETENTION;
    return new Finding(
        SUBJECT,
        ROLLED_BACK + losses,
        List.of(new Remedy("acknowledge", effect, Remedy.Kind.ROUTINE, action)));
  }

  private String describeLosses(List<SavedState> states) {
    return describeLostKeys(states) + describeIgnoredRecord(states) + describeLostTables(states);
  }

  private String describeIgnoredRecord(List<SavedState> states) {
    boolean verified =
        states.stream()
            .flatMap(state -> state.record().stream())
            .allMatch(text -> evidence.open(text, null).isPresent());
    return verified
        ? ""
        : " The other history's deployment record is ignored, because another master key has signed"
            + " it. Only its revocations and deletions apply. Check operator:list, role:list,"
            + " trigger:list, instance:list and setting:list.";
  }

  private String describeLostKeys(List<SavedState> states) {
    List<String> missing =
        states.stream()
            .flatMap(state -> keys.forgotten(state.keys()).stream())
            .distinct()
            .sorted()
            .toList();
    return missing.isEmpty()
        ? ""
        : " Only the other history has these access keys: %s. After the takeover, recover restores those that the master key decrypts."
            .formatted(String.join(", ", missing));
  }

  private String describeLostTables(List<SavedState> states) {
    if (states.isEmpty()) {
      return "";
    }
    Set<TableId> present =
        host.registrations().stream().map(TableRegistration::table).collect(Collectors.toSet());
    List<String> missing =
        states.stream()
            .flatMap(state -> state.tables().stream())
            .filter(table -> !present.contains(table.id()))
            .map(table -> table.account() + "/" + table.name())
            .distinct()
            .sorted()
            .toList();
    return missing.isEmpty() ? "" : LOST_TABLES.formatted(String.join(", ", missing));
  }

  private void release(BackupStore store, List<String> forks) {
    if (!(owner.examine(store) instanceof StoreAccess.Owned)) {
      throw new AdminException(
          "Another copy has just written to the backup store. Stop it, and run recover again.");
    }
    saver.rememberLostKeys(store);
    forks.forEach(store::delete);
    saver.run();
  }
}
