package io.stillpoint.tck.durability;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.Ownership;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.Model;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Fills a backend's own coordination store with objects of each kind and state, and remembers how
 * their writer read them. The generic store needs no such test, because it consists of tables.
 */
final class VariedMetadata {
  private static final String ID = "VEND-2/same-metadata";
  private static final String DEPLOYMENT = "first";
  private static final String COLLECTION = "tck";
  private static final Duration HOUR = Duration.ofHours(1);

  /** Each change names its objects after one of these. */
  private final List<String> names = new ArrayList<>();

  private Map<String, Object> expected = Map.of();
  private long lastRevision;
  private long lastEpoch;

  /** Finishes what the last change left unfinished, and adds new objects. */
  void change(BackendUnderTest.Instance instance) {
    instance.storage().join(DEPLOYMENT, Model.deadline());
    CoordinationStore store = instance.coordination();
    if (store != null) {
      if (!names.isEmpty()) {
        finish(store, names.getLast());
      }
      String name = "Aa/é:% _" + names.size();
      names.add(name);
      add(store, name);
      expected = read(store);
    }
  }

  void verify(BackendUnderTest.Instance instance) {
    requireEqual(
        ID,
        "the database belongs to the same deployment",
        DEPLOYMENT,
        instance.storage().join("another", Model.deadline()));
    if (!names.isEmpty()) {
      Map<String, Object> actual =
          read(
              ContractAssertions.present(
                  instance.coordination(), "the other version's coordination store"));
      expected.forEach((what, value) ->
          requireEqual(ID, "the store has the same " + what, value, actual.get(what)));
    }
  }

  private void add(CoordinationStore store, String name) {
    Deadline deadline = Model.deadline();
    Bytes value = Bytes.wrap(new byte[] {0, -1, -128}).concat(Bytes.utf8(name));
    Bytes large = Bytes.utf8(name.repeat(2_000));
    VersionedRow row = store.keyValues().create(COLLECTION, name, value, deadline);
    require(
        ID,
        "revisions continue above " + lastRevision,
        row.revision() > lastRevision,
        row::revision);
    store.keyValues().create(COLLECTION, name + " empty", Bytes.EMPTY, deadline);
    lastRevision =
        store.keyValues().create(COLLECTION, name + " large", large, deadline).revision();
    store.intents().begin(name, name, "kind", value, deadline);
    store.jobs().add(name, name, value, Duration.ZERO, deadline);
    FencingToken token = claim(store, name);
    store.jobs().checkpoint(token, large, HOUR, deadline);
    store.jobs().release(token, Duration.ZERO, deadline);
    store.jobs().add(name + " delayed", name, value, HOUR, deadline);
    List<PinnedRevision> sources = List.of(new PinnedRevision(COLLECTION, name, row.revision()));
    store
        .publications()
        .publish(
            new NewPublication(
                name, value, sources, List.of(value, Bytes.utf8("part")), Optional.empty()),
            deadline);
    ownership(store)
        .ifPresent(owners -> {
          var won =
              assertInstanceOf(
                  Ownership.AcquireResult.Won.class, owners.acquire(name, "owner", deadline));
          requireEpoch(won.token());
        });
  }

  private void finish(CoordinationStore store, String name) {
    Deadline deadline = Model.deadline();
    Bytes result = Bytes.utf8("finished");
    long revision = store.keyValues().get(COLLECTION, name, deadline).orElseThrow().revision();
    store.keyValues().update(COLLECTION, name, revision, result, deadline);
    requireEqual(
        ID,
        "an active intent can be completed",
        true,
        store.intents().complete(name, result, deadline));
    requireEqual(
        ID,
        "a waiting job can be completed",
        true,
        store.jobs().complete(claim(store, name), result, deadline));
    requireEqual(
        ID,
        "a delayed job still waits",
        Optional.empty(),
        store.jobs().claim(name, "owner", HOUR, deadline));
  }

  private FencingToken claim(CoordinationStore store, String queue) {
    FencingToken token =
        store
            .jobs()
            .claim(queue, "owner", HOUR, Model.deadline())
            .orElseThrow(() -> new AssertionError("a waiting job cannot be claimed"))
            .token();
    requireEpoch(token);
    return token;
  }

  private void requireEpoch(FencingToken token) {
    require(
        ID, "the epoch does not fall below " + lastEpoch, token.epoch() >= lastEpoch, token::epoch);
    lastEpoch = token.epoch();
  }

  private Map<String, Object> read(CoordinationStore store) {
    Deadline deadline = Model.deadline();
    Map<String, Object> facts = new TreeMap<>();
    facts.put("rows", store.keyValues().list(COLLECTION, "", 100, deadline));
    facts.put("active intents", store.intents().active(deadline));
    for (String name : names) {
      facts.put("row " + name, store.keyValues().get(COLLECTION, name, deadline));
      // Beginning an intent again only returns it, with its result.
      facts.put("intent " + name, store.intents().begin(name, name, "kind", Bytes.EMPTY, deadline));
      facts.put(
          "job " + name,
          store
              .jobs()
              .find(name, deadline)
              .map(job ->
                  List.of(
                      job.queue(),
                      job.payload(),
                      job.state(),
                      job.generation(),
                      job.progress(),
                      job.result())));
      facts.put(
          "publication " + name,
          store
              .publications()
              .find(name, deadline)
              .map(found ->
                  List.of(
                      found,
                      store.publications().parts(found.id(), deadline),
                      store.publications().sources(found.id(), deadline))));
      facts.put(
          "owner's generation of " + name,
          ownership(store)
              .flatMap(owners -> owners.current(name, deadline))
              .map(FencingToken::generation));
    }
    return facts;
  }

  private static Optional<Ownership> ownership(CoordinationStore store) {
    try {
      return Optional.of(store.ownership());
    } catch (UnsupportedException e) {
      return Optional.empty();
    }
  }
}
