package io.stillpoint.backup.verify;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.backup.verify.DerivedSpace.Suspect;
import io.stillpoint.engine.item.write.WriteContributors;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.model.StoredItem;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks every item, and compares the derived entries with the items in both directions.
 *
 * <p>Lookups are slow, so a first pass only scans. It sorts the entries into buckets by their item,
 * adds the checksums of those that should exist, and subtracts those that do. The second pass
 * examines the buckets whose sum is not zero, or all of them if a restart has lost the sums.
 */
public final class TableCheck extends Check {
  private static final int BUCKET_BITS = 20;

  /** Bounds the lookups and the derived entries of one page. */
  private static final int EXAMINED_ENTRIES = 500;

  /** The derived spaces that were complete when the job was requested. */
  private final List<Integer> spaces;

  private final boolean repair;
  private int @Nullable [] sums;
  private boolean summing;
  private int space = Spaces.ITEMS;

  /** Starts a check, or continues one from its result and {@link #position}. */
  public TableCheck(TableDefinition table, boolean repair, Verification result, String position) {
    super(position.isEmpty() ? result.withItems(0) : result);
    this.repair = repair;
    spaces = WriteContributors.completeSpaces(table);
    summing = position.isEmpty() && !spaces.isEmpty();
    sums = summing ? new int[1 << BUCKET_BITS] : null;
    if (!position.isEmpty()) {
      String[] parts = position.split("/", 2);
      space = Integer.parseInt(parts[0]);
      from =
          parts[1].isEmpty() ? null : EntryKey.split(Bytes.wrap(HexFormat.of().parseHex(parts[1])));
    }
  }

  @Override
  public String position() {
    return summing ? "" : space + "/" + (from == null ? "" : from.joined().hex());
  }

  @Override
  public State step(TableData data, int limit, Deadline until) {
    List<DerivedSpace> derived =
        WriteContributors.completeSpaces(data.copy().definition()).stream()
            .filter(spaces::contains)
            .sorted()
            .map(each -> new DerivedSpace(data, each))
            .toList();
    boolean exists = space == Spaces.ITEMS || derived.contains(new DerivedSpace(data, space));
    if (exists && (summing ? sum(data, limit) : examine(data, derived, limit, until))) {
      return State.MORE;
    }
    from = null;
    space =
        derived.stream()
            .map(DerivedSpace::space)
            .filter(next -> next > space)
            .findFirst()
            .orElse(Spaces.ITEMS);
    if (space == Spaces.ITEMS) {
      if (!summing || Arrays.stream(Objects.requireNonNull(sums)).allMatch(sum -> sum == 0)) {
        return State.DONE;
      }
      summing = false;
      result = result.withItems(0);
    }
    return State.MORE;
  }

  /** Adds a page to the sums, and returns whether the space has more. */
  private boolean sum(TableData data, int limit) {
    int[] buckets = Objects.requireNonNull(sums);
    TableDefinition table = data.copy().definition();
    Page page = read(data, space, limit);
    for (Entry entry : page.entries()) {
      int bucket = bucket(owner(data, entry));
      if (space != Spaces.ITEMS) {
        buckets[bucket] -= checksum(entry, space);
      } else if (isIntact(table, entry)) {
        WriteContributors.derive(
            table,
            entry,
            (each, into) -> buckets[bucket] += spaces.contains(into) ? checksum(each, into) : 0);
      } else {
        buckets[bucket]++;
      }
    }
    pass(space, page.entries());
    return page.more();
  }

  /** Examines a page, or as much as time allows, and returns whether the space has more. */
  private boolean examine(TableData data, List<DerivedSpace> derived, int limit, Deadline until) {
    Page page = read(data, space, derived.isEmpty() ? limit : Math.min(limit, EXAMINED_ENTRIES));
    TableDefinition table = data.copy().definition();
    List<Entry> selected =
        page.entries().stream()
            .filter(entry -> sums == null || sums[bucket(owner(data, entry))] != 0)
            .toList();
    Set<Entry> doubtful =
        space == Spaces.ITEMS
            ? doubtfulItems(data, derived, selected)
            : doubtfulEntries(data, selected);
    for (Entry entry : page.entries()) {
      boolean slow = !doubtful.isEmpty() && doubtful.contains(entry);
      if (slow && space != Spaces.ITEMS) {
        confirm(new DerivedSpace(data, space), new Suspect(owner(data, entry), entry.key()));
      } else if (slow && !isIntact(table, entry)) {
        report(() -> "Damaged item: " + format(table, entry.key()), false);
      } else if (slow) {
        derived.forEach(
            each ->
                each.derive(entry)
                    .forEach(expected -> confirm(each, new Suspect(entry.key(), expected.key()))));
      }
      pass(space, List.of(entry));
      if (slow && until.hasPassed()) {
        return true;
      }
    }
    return page.more();
  }

  /** Returns the items that are damaged, or that seem to lack an entry or to have a stale one. */
  private static Set<Entry> doubtfulItems(
      TableData data, List<DerivedSpace> derived, List<Entry> items) {
    Map<Boolean, List<Entry>> intact =
        items.stream()
            .collect(Collectors.partitioningBy(item -> isIntact(data.copy().definition(), item)));
    Set<Entry> doubtful = new HashSet<>(intact.getOrDefault(false, List.of()));
    for (DerivedSpace each : derived) {
      List<Map.Entry<Entry, Entry>> expected =
          intact.getOrDefault(true, List.of()).stream()
              .flatMap(item -> each.derive(item).stream().map(entry -> Map.entry(entry, item)))
              .toList();
      data.salvage(
          each.space(),
          expected.stream().map(pair -> pair.getKey().key()).toList(),
          (found, i) -> {
            if (found == null || !found.value().equals(expected.get(i).getKey().value())) {
              doubtful.add(expected.get(i).getValue());
            }
          });
    }
    return doubtful;
  }

  /** Returns the entries that seem to be extra. The items' pass has reported the stale ones. */
  private Set<Entry> doubtfulEntries(TableData data, List<Entry> entries) {
    Set<Entry> doubtful = new HashSet<>();
    data.salvage(
        Spaces.ITEMS,
        entries.stream().map(entry -> owner(data, entry)).toList(),
        (item, i) -> {
          if (item == null
              || (isIntact(data.copy().definition(), item)
                  && new DerivedSpace(data, space)
                      .derive(item).stream()
                          .noneMatch(expected -> expected.key().equals(entries.get(i).key())))) {
            doubtful.add(entries.get(i));
          }
        });
    return doubtful;
  }

  private void confirm(DerivedSpace derived, Suspect suspect) {
    TableDefinition table = derived.data().copy().definition();
    String item =
        suspect.owner().equals(suspect.key()) ? "no item" : format(table, suspect.owner());
    derived
        .confirm(suspect, repair)
        .ifPresent(
            found ->
                report(
                    () -> found.problem() + " entry in " + derived.name() + ": " + item,
                    found.repaired()));
  }

  /** Returns the key of the item that a scanned entry belongs to, or else the entry's own. */
  private EntryKey owner(TableData data, Entry entry) {
    EntryKey owner = space == Spaces.ITEMS ? null : new DerivedSpace(data, space).ownerOf(entry);
    return owner == null ? entry.key() : owner;
  }

  /** Returns whether an item parses, and agrees with its key and its header. */
  static boolean isIntact(TableDefinition table, Entry entry) {
    try {
      Map<String, AttributeValue> item = StoredItem.of(entry).attributes();
      EntryHeader header = EntryHeader.of((int) ItemSize.of(item), entry.key().partition());
      return ItemEntry.key(table.key(), item).equals(entry.key())
          && EntryHeader.read(entry.value()).equals(header);
    } catch (RuntimeException damaged) {
      return false;
    }
  }

  private static int bucket(EntryKey item) {
    return checksum(item.partition(), item.sort()) >>> (Integer.SIZE - BUCKET_BITS);
  }

  private static int checksum(Entry entry, int space) {
    return checksum(entry.key().partition(), entry.key().sort(), entry.value()) * (2 * space + 1);
  }
}
