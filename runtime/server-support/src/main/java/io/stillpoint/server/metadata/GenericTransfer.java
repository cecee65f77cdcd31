package io.stillpoint.server.metadata;

import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.StoreTransfer;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.server.metadata.GenericIntents.Numbered;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports and replaces the whole store (COORD-11). New contents can exceed any batch, so they are
 * loaded under a new key prefix, to which one change of the {@link Header} then switches.
 */
record GenericTransfer(MetadataTable table, Membership membership) implements StoreTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(GenericTransfer.class);
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);
  private static final int DELETES_PER_BATCH = 25;

  @Override
  public Contents export(Deadline deadline) {
    return table.retry(
        deadline,
        () ->
            table
                .find(deadline)
                // A paused server looks absent. The new revision makes it see the move marker.
                .map(view -> view.alter(view.header(), deadline))
                .map(fenced -> toContents(fenced.header(), fenced.scanAll(deadline)))
                .orElseGet(() -> toContents(Header.unused(0), List.of())));
  }

  private static Contents toContents(Header header, List<Entry> entries) {
    List<Stored> all =
        entries.stream()
            .sorted(Comparator.comparing(Entry::key))
            .flatMap(
                entry -> Key.of(entry.key(), header).map(key -> Stored.of(key, entry)).stream())
            .toList();
    long revision =
        ofKind(all, Key.Kind.ROWS)
            .mapToLong(stored -> GenericRows.revision(stored.value()))
            .reduce(header.revisionFloor(), Math::max);
    List<VersionedRow> rows =
        ofKind(all, Key.Kind.ROWS)
            .filter(GenericTransfer::isElement)
            .map(stored -> GenericRows.decode(stored.key(), stored.value()))
            .toList();
    List<Intent> intents =
        ofKind(all, Key.Kind.INTENT)
            .map(stored -> Numbered.decode(stored.value()))
            .sorted(Comparator.comparingLong(Numbered::position))
            .map(Numbered::intent)
            .toList();
    List<Job> jobs =
        Stream.concat(ofKind(all, Key.Kind.UNFINISHED_JOBS), ofKind(all, Key.Kind.DONE_JOBS))
            .filter(GenericTransfer::isElement)
            .map(stored -> StoredJob.decode(stored.value()))
            .sorted(Comparator.comparingLong(StoredJob::position))
            .map(StoredJob::job)
            .toList();
    List<Published> publications =
        ofKind(all, Key.Kind.PUBLICATION)
            .map(stored -> GenericPublications.decode(stored.value()))
            .toList();
    return new Contents(header.epoch(), revision, rows, intents, jobs, publications);
  }

  private static Stream<Stored> ofKind(List<Stored> all, Key.Kind kind) {
    return all.stream().filter(stored -> stored.key().kind() == kind);
  }

  /** Excludes a collection's floor and a sequence's bounds. */
  private static boolean isElement(Stored stored) {
    return !stored.key().sort().isEmpty();
  }

  @Override
  public void replace(Contents contents, Deadline deadline) {
    membership.join(deadline);
    table.retry(deadline, () -> switchTo(contents, deadline));
  }

  private View switchTo(Contents contents, Deadline deadline) {
    View view = table.find(deadline).orElseThrow();
    List<Entry> old = view.scanAll(deadline);
    long ownRevision = toContents(view.header(), old).revision();
    Header header = Header.unused(Math.max(ownRevision, contents.revision()));
    Transaction values = new Transaction(Transaction.Source.EMPTY, header, deadline);
    contents.rows().forEach(row -> GenericRows.put(values, row));
    contents.intents().forEach(intent -> GenericIntents.insert(values, intent));
    contents.jobs().forEach(job -> GenericJobs.insert(values, job, Duration.ZERO));
    contents.publications().forEach(published -> GenericPublications.insert(values, published));
    view.load(header, values.written(), deadline);
    View switched = membership.beginEpoch(view, header, contents.epoch(), deadline);
    deleteUnreachable(switched, old, deadline);
    return switched;
  }

  /** Frees the space of earlier contents and failed loads, as far as a short time allows. */
  private static void deleteUnreachable(View view, List<Entry> entries, Deadline deadline) {
    long nanos = Math.min(deadline.remainingNanos(), CLEANUP_TIMEOUT.toNanos());
    Deadline end = Deadline.after(Duration.ofNanos(nanos));
    List<Change> deletes =
        entries.stream()
            .map(Entry::key)
            .filter(key -> Key.of(key, view.header()).isEmpty())
            .map(key -> Change.delete(MetadataTable.ID, Spaces.ITEMS, key, Expectation.any()))
            .toList();
    try {
      for (int from = 0; from < deletes.size() && !end.hasPassed(); from += DELETES_PER_BATCH) {
        view.commit(deletes.subList(from, Math.min(deletes.size(), from + DELETES_PER_BATCH)), end);
      }
    } catch (StorageException | Conflict e) {
      LOG.debug("The next transfer will delete the store's former entries: {}", e.toString());
    }
  }
}
