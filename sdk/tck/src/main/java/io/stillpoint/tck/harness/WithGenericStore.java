package io.stillpoint.tck.harness;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.server.metadata.Member;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.coordination.EpochMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Gives a backend without a coordination store the generic one, as the server does. Instances that
 * are open at the same time act as different servers.
 */
final class WithGenericStore implements BackendUnderTest {
  private final BackendUnderTest backend;
  private final Path marks;

  /** The numbers of the servers that have an instance open. Guarded by itself. */
  private final BitSet servers = new BitSet();

  private final TableBackups backups = new TableBackups();

  WithGenericStore(BackendUnderTest backend) throws IOException {
    this.backend = backend;
    marks = Files.createTempDirectory("stillpoint-marks");
  }

  @Override
  public Instance open() throws IOException {
    return join(attach(backend.open()));
  }

  /** Joins at once, as a server does while it admits its home instance. */
  private static Instance join(WithStore instance) throws IOException {
    try {
      instance.coordination().epoch(Model.deadline());
      return instance;
    } catch (RuntimeException e) {
      instance.close();
      throw e;
    }
  }

  /** Adds the store to an open instance of the backend, without accessing the database. */
  WithStore attach(Instance plain) {
    synchronized (servers) {
      int number = servers.nextClearBit(0);
      servers.set(number);
      Member member = new Member("server " + number, new EpochMark(mark(number)), isShared());
      return new WithStore(plain, member, () -> release(number));
    }
  }

  private void release(int server) {
    synchronized (servers) {
      servers.clear(server);
    }
  }

  private Path mark(int server) {
    return marks.resolve("epoch-" + server);
  }

  private boolean isShared() {
    return updateMode() == UpdateMode.OVERLAPPING;
  }

  @Override
  public Opener opener() {
    Opener plain = backend.opener();
    boolean shared = isShared();
    return () ->
        join(
            new WithStore(
                plain.open(), new Member(UUID.randomUUID().toString(), null, shared), () -> {}));
  }

  @Override
  public String name() {
    return backend.name();
  }

  @Override
  public Map<String, ?> properties() {
    return backend.properties();
  }

  @Override
  public SnapshotBehavior snapshotBehavior() {
    return SnapshotBehavior.unsupported();
  }

  /** The storage contracts have already raced the calls that the store makes. */
  @Override
  public int repetitions(int usual) {
    return Contracts.isBusy() ? usual / 20 : backend.repetitions(usual);
  }

  @Override
  public Optional<Backups> backups() {
    return Optional.of(backups);
  }

  @Override
  public void close() throws IOException {
    try {
      Folders.delete(marks);
    } finally {
      backend.close();
    }
  }

  record WithStore(Instance plain, GenericStore coordination, Runnable onClose)
      implements Instance {
    WithStore(Instance plain, Member member, Runnable onClose) {
      this(plain, new GenericStore(plain.storage(), () -> member), onClose);
    }

    @Override
    public StorageEngine storage() {
      return plain.storage();
    }

    @Override
    public void close() throws IOException {
      coordination.close();
      onClose.run();
      plain.close();
    }
  }

  /** Copies the store's tables through the storage contract, so that no vendor needs to help. */
  private final class TableBackups implements Backups {
    private final Map<StoredTable, List<Entry>> tables = new HashMap<>();
    private byte[] mark = {};

    @Override
    public void backUp() throws IOException {
      tables.clear();
      try (Instance instance = backend.open()) {
        for (StoredTable table : instance.storage().tables(Model.deadline())) {
          if (GenericStore.owns(table.id())) {
            tables.put(table, entries(instance.storage(), table.at()));
          }
        }
      }
      mark = Files.readAllBytes(mark(0));
    }

    @Override
    public void restore(boolean withEpochFile) throws IOException {
      try (Instance instance = backend.open()) {
        tables.forEach((table, entries) -> restore(instance.storage(), table, entries));
      }
      if (withEpochFile) {
        Files.write(mark(0), mark);
      }
    }

    private static void restore(StorageEngine storage, StoredTable saved, List<Entry> entries) {
      Deadline deadline = Model.deadline();
      TableRevision table = storage.describe(saved.id(), deadline).orElseThrow().at();
      for (Entry entry : entries(storage, table)) {
        Change delete = Change.delete(saved.id(), Spaces.ITEMS, entry.key(), Expectation.any());
        Batch batch = new Batch(WriteId.fresh(), List.of(table), List.of(delete));
        assertInstanceOf(CommitOutcome.Applied.class, Commits.commit(storage, batch, deadline));
      }
      if (!entries.isEmpty()) {
        storage.load(table, Spaces.ITEMS, entries, deadline);
      }
      storage.alter(saved.id(), table.revision(), saved.document(), saved.spaces(), deadline);
    }

    private static List<Entry> entries(StorageEngine storage, TableRevision table) {
      List<Entry> entries = new ArrayList<>();
      Page page;
      do {
        EntryKey from = entries.isEmpty() ? null : entries.getLast().key().next();
        KeyRange range = new KeyRange.OfSpace(from, null);
        RangeRequest request =
            new RangeRequest(table, Spaces.ITEMS, range, 100, 1 << 20, Fetch.VALUES, true);
        page = Stages.await(storage.range(request, Model.deadline()));
        entries.addAll(page.entries());
      } while (page.more());
      return entries;
    }
  }
}
