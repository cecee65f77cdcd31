package io.stillpoint.backup.continuous;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.backup.verify.Check;
import io.stillpoint.backup.verify.Verification;
import io.stillpoint.engine.changelog.ArchiveCheckpoint;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Compares a table with the replay of its archive, while clients write.
 *
 * <p>It lets the archive catch up, notes its latest restorable time, scans the table, and waits
 * until the archive has every write that the scan could have seen. What the scan found under a key
 * must then be the archive's state at the noted time, or a later version. The keys of both sides
 * meet in a {@link SpillFile}.
 */
public final class ArchiveCheck extends Check {
  private static final byte SCANNED = 0;
  private static final byte EARLIER = 1;
  private static final byte LATER = 2;

  private final ChangeLogs logs;
  private final BackupStore store;
  private final ContinuousBackups archives;
  private final long estimatedItems;

  /** Null until the archive can restore the table. */
  private @Nullable Replay replay;

  /** The log's time that the archive must pass before the check goes on, or -1 if none is set. */
  private long awaited = -1;

  public ArchiveCheck(
      ChangeLogs logs,
      BackupStore store,
      ContinuousBackups archives,
      long estimatedItems,
      Verification result) {
    super(result);
    this.logs = logs;
    this.store = store;
    this.archives = archives;
    this.estimatedItems = estimatedItems;
  }

  @Override
  public State step(TableData data, int limit, Deadline until) {
    TableDefinition table = data.copy().definition();
    if (!ChangeLogSettings.of(table).hasRecovery()) {
      throw new BackupException("Point-in-time recovery was disabled.");
    }
    try {
      if (replay == null) {
        Archive archive = caughtUp(table, until).orElse(null);
        if (archive == null) {
          return State.WAITING;
        }
        replay = new Replay(archive);
      }
      return replay.step(data, limit, until);
    } catch (IOException e) {
      throw new BackupException("Cannot use the temporary directory: " + e, false, e);
    } catch (BackupException e) {
      if (e.isRetryable()) {
        throw e;
      }
      report(() -> "Cannot replay the archive: " + e.getMessage(), false);
      return State.DONE;
    }
  }

  /** Returns the archive once it can restore every write that was visible at the first call. */
  private Optional<Archive> caughtUp(TableDefinition table, Deadline until) {
    if (awaited < 0) {
      awaited =
          logs.withLog(table, log -> logs.sequencer().catchUp(log, until) ? log.head().time() : -1);
    }
    Optional<Archive> archive =
        findArchive(table)
            .filter(found -> awaited >= 0 && WriteTimes.of(found.latest()) > awaited)
            .filter(found -> isUsedByRestores(found, table));
    awaited = archive.isPresent() ? -1 : awaited;
    return archive;
  }

  private boolean isUsedByRestores(Archive archive, TableDefinition table) {
    return archives
        .latest(table)
        .filter(window -> window.folder().equals(archive.folder()))
        .isPresent();
  }

  /** Loads the archive that the table's log continues. Returns empty if it has not started. */
  private Optional<Archive> findArchive(TableDefinition table) {
    return Optional.of(logs.withLog(table, ArchiveCheckpoint::read).state())
        .filter(state -> !state.isEmpty())
        .map(state -> ArchiverState.decode(state).archive())
        .filter(
            archive ->
                ChangeLogSettings.of(archive.table()).recoveryId()
                    == ChangeLogSettings.of(table).recoveryId())
        .map(
            archive ->
                Archive.load(store, archive.folder())
                    .orElseThrow(
                        () ->
                            new BackupException(
                                archive.folder() + Archive.MANIFEST + " is missing.")));
  }

  @Override
  public void close() {
    if (replay != null) {
      replay.close();
      replay = null;
    }
  }

  /** What both sides hold under one key. A checksum of 0 stands for no item. */
  private static final class Versions {
    int scanned;
    int archived;
    boolean matchesLater;

    /** The offset in the key file if the key was scanned; otherwise a file and a position in it. */
    long source;

    void add(byte side, int checksum, long from) {
      source = scanned == 0 ? from : source;
      scanned = side == SCANNED ? checksum : scanned;
      archived = side == EARLIER ? checksum : archived;
      matchesLater |= side == LATER && checksum == scanned;
    }
  }

  private final class Replay {
    private final Archive start;
    private final SpillFile versions;
    private final FileChannel keys = SpillFile.openTemporary();
    private final List<ArchiveFile> files = new ArrayList<>();
    private boolean scanned;
    private boolean listed;
    private int nextFile;

    Replay(Archive start) throws IOException {
      this.start = start;
      long archived =
          start.cycles().stream()
              .skip(start.cycleAt(start.latest()))
              .mapToLong(cycle -> cycle.base().versions() + cycle.log().versions())
              .sum();
      versions = new SpillFile(archived + estimatedItems, 1 + Integer.BYTES + Long.BYTES);
    }

    State step(TableData data, int limit, Deadline until) throws IOException {
      TableDefinition table = data.copy().definition();
      if (!scanned) {
        scan(read(data, Spaces.ITEMS, limit));
      } else if (!listed) {
        caughtUp(table, until).ifPresent(this::listFiles);
        return listed ? State.MORE : State.WAITING;
      } else if (nextFile < files.size()) {
        long source = (long) nextFile << Integer.SIZE;
        long noted = WriteTimes.of(start.latest());
        for (ItemVersion version : files.get(nextFile++).read(store)) {
          add(version.digest(), version.time() < noted ? EARLIER : LATER, version.json(), source++);
        }
      } else if (!compareNext(table)) {
        return State.DONE;
      }
      return State.MORE;
    }

    private void scan(Page page) throws IOException {
      DataOutputStream out =
          new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(keys)));
      long offset = keys.position();
      for (Entry item : page.entries()) {
        Bytes json =
            item.value().length() > EntryHeader.LENGTH
                ? ItemEntry.jsonBytes(item.value())
                : Bytes.utf8("damaged");
        add(KeyCodec.digest(item.key()), SCANNED, json, offset + out.size());
        Bytes key = item.key().joined();
        out.writeInt(key.length());
        out.write(key.array());
      }
      out.flush();
      advance(Spaces.ITEMS, page.entries());
      scanned = !page.more();
    }

    private void add(Bytes digest, byte side, Bytes json, long source) throws IOException {
      int checksum = json.isEmpty() ? 0 : checksum(json) | 1;
      versions.add(digest, value -> value.put(side).putInt(checksum).putLong(source));
    }

    private void listFiles(Archive archive) {
      if (!archive.id().equals(start.id()) || archive.cycleAt(start.latest()) < 0) {
        throw new TransientException("The archive has been replaced.");
      }
      List<Cycle> cycles =
          archive.cycles().subList(archive.cycleAt(start.latest()), archive.cycles().size());
      files.addAll(cycles.get(0).base().files(store, archive.folder()));
      cycles.forEach(cycle -> files.addAll(cycle.log().files(store, archive.folder())));
      listed = true;
    }

    private boolean compareNext(TableDefinition table) throws IOException {
      Map<UUID, Versions> byKey = new HashMap<>();
      boolean found =
          versions.readNext(
              (key, value) ->
                  byKey
                      .computeIfAbsent(key, absent -> new Versions())
                      .add(value.get(), value.getInt(), value.getLong()));
      for (Versions key : byKey.values()) {
        if (key.scanned != key.archived && !key.matchesLater) {
          report(() -> describe(table, key), false);
        }
      }
      return found;
    }

    private String describe(TableDefinition table, Versions key) {
      if (key.scanned == 0) {
        Bytes json =
            files.get((int) (key.source >> Integer.SIZE)).read(store).get((int) key.source).json();
        try {
          return "Extra item in the archive: "
              + format(table, ItemEntry.key(table.key(), CanonicalJson.decodeItem(json)));
        } catch (RuntimeException damaged) {
          return "Extra item in the archive: no valid key";
        }
      }
      try {
        DataInputStream in =
            new DataInputStream(Channels.newInputStream(keys.position(key.source)));
        return (key.archived == 0 ? "Missing" : "Different")
            + " item in the archive: "
            + format(table, EntryKey.split(Bytes.wrap(in.readNBytes(in.readInt()))));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void close() {
      try (versions) {
        keys.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
