package io.stillpoint.tck.coordination;

import static io.stillpoint.tck.harness.ContractAssertions.require;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.tck.harness.Chase;
import io.stillpoint.tck.harness.Contracts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Races the reads of a coordination store with writes of the same object, to find a cache that
 * keeps an outdated answer. If instances may overlap, the calls go to two of them.
 */
@Tag("COORD-1")
@Tag(Contracts.FULL)
public abstract class StoreFastPathContract extends CoordinationContractTest {
  private static final int WRITES = 1_000;

  private final Random random = new Random(seed());
  private final Set<Subject> acknowledged = ConcurrentHashMap.newKeySet();

  /** An object that no call has read yet, a way to change it, and a read that shows the change. */
  private record Subject(String read, BooleanSupplier seesWrite, Runnable write) {}

  @Test
  void readsWriteThatOvertookEarlierRead() throws Exception {
    try (Chase chase = newChase()) {
      repeatFor(
          Duration.ofSeconds(10),
          WRITES,
          round -> {
            List<Subject> subjects =
                IntStream.range(0, Chase.length(round))
                    .mapToObj(i -> subject(round + "-" + i))
                    .toList();
            chase.run(subjects, this::visit, this::overtake).forEach(this::requireAcknowledged);
          });
    }
  }

  private void visit(Subject subject) {
    var _ = subject.seesWrite().getAsBoolean();
    requireAcknowledged(subject);
  }

  private void overtake(Subject subject) {
    subject.write().run();
    acknowledged.add(subject);
    requireAcknowledged(subject);
  }

  private void requireAcknowledged(Subject subject) {
    require(
        "COORD-1/stale-read",
        subject.read() + " shows an acknowledged write",
        !acknowledged.contains(subject) || subject.seesWrite().getAsBoolean(),
        () -> "the earlier state");
  }

  private Subject subject(String name) {
    CoordinationStore reader = anyStore();
    CoordinationStore writer = anyStore();
    Bytes value = text("new");
    Runnable createRow = () -> writer.keyValues().create(name, name, value, defaultDeadline());
    Supplier<Optional<Bytes>> get =
        () -> reader.keyValues().get(name, name, defaultDeadline()).map(VersionedRow::value);
    return switch (random.nextInt(5)) {
      case 0 -> new Subject("get of a new row", () -> get.get().isPresent(), createRow);
      case 1 -> {
        long old = writer.keyValues().create(name, name, text("old"), defaultDeadline()).revision();
        yield new Subject(
            "get of an updated row",
            () -> get.get().equals(Optional.of(value)),
            () -> writer.keyValues().update(name, name, old, value, defaultDeadline()));
      }
      case 2 ->
          new Subject(
              "list",
              () -> !reader.keyValues().list(name, "", 1, defaultDeadline()).isEmpty(),
              createRow);
      case 3 ->
          new Subject(
              "find of a job",
              () -> reader.jobs().find(name, defaultDeadline()).isPresent(),
              () -> writer.jobs().add(name, "q", value, Duration.ZERO, defaultDeadline()));
      default -> {
        NewPublication publication =
            new NewPublication(name, value, List.of(), List.of(), Optional.empty());
        yield new Subject(
            "find of a publication",
            () -> reader.publications().find(name, defaultDeadline()).isPresent(),
            () -> writer.publications().publish(publication, defaultDeadline()));
      }
    };
  }

  private CoordinationStore anyStore() {
    return storeOf(instances().get(random.nextInt(instances().size())));
  }
}
