package io.stillpoint.tck.durability;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.Model;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes every kind of call that changes a database, and knows what must be stored after each. */
final class Script {
  static final TableId DOOMED = new TableId(new UUID(1, 1));
  private static final int SECOND_INDEX = Spaces.FIRST_INDEX + 1;
  private static final Duration HOUR = Duration.ofHours(1);

  /** The calls in order. Each builds on those before it. */
  enum Call {
    JOIN,
    CREATE,
    PUT,
    SECOND_PUT,
    BATCH,
    CONDITIONAL_PUT,
    DELETE,
    PUT_WITH_INDEX_ENTRY,
    PUT_WITH_CHECK,
    DELETE_BATCH,
    PUT_INDEX_ENTRY,
    PUT_TOKEN,
    PUT_WATERMARK,
    PUT_LOG,
    CONSUME,
    LOCKED_COMMIT,
    LOAD,
    LOAD_LOG,
    LOAD_TOKENS,
    LOAD_ITEMS,
    ALTER,
    ADD_INDEX,
    DROP_INDEX,
    DELETE_TABLE,
    REUSE_TABLE_ID,
    CREATE_ROW,
    UPDATE_ROW,
    DELETE_ROW,
    BEGIN_INTENT,
    COMPLETE_INTENT,
    ADD_JOB,
    CLAIM_JOB,
    CHECKPOINT_JOB,
    CANCEL_JOB,
    COMPLETE_JOB,
    PUBLISH,
    DELETE_PUBLICATION,
    LARGEST_PUT,
    HEAVY_BATCH,
    LARGE_BATCH,
    LARGE_DELETE_BATCH,
    LARGE_LOAD_ITEMS,
    LARGE_LOAD;

    /** Returns whether the call has several parts, of which a crash must leave all or none. */
    boolean isAtomic() {
      return name().endsWith("BATCH")
          || EnumSet.of(PUT_WITH_INDEX_ENTRY, ADD_INDEX, DROP_INDEX, DELETE_TABLE, PUBLISH)
              .contains(this);
    }
  }

  private final Supplier<BackendUnderTest.Instance> instance;
  private final Model model = new Model(this::storage);
  private final TableId main = TableId.random();
  private @Nullable FencingToken token;

  Script(Supplier<BackendUnderTest.Instance> instance) {
    this.instance = instance;
  }

  private StorageEngine storage() {
    return instance.get().storage();
  }

  void run(Call call) {
    switch (call) {
      case JOIN -> storage().join("first", Model.deadline());
      case CREATE -> {
        model.create(main, "Main", 1);
        model.create(DOOMED, "Doomed", 1);
      }
      case PUT, SECOND_PUT -> model.commit(List.of(put(main, Spaces.ITEMS, entry(call.name()))));
      case BATCH -> model.commit(Stream.of(main, DOOMED).flatMap(this::changeEverySpace).toList());
      case CONDITIONAL_PUT -> model.commit(List.of(replace(entry("PUT").key())));
      case DELETE ->
          model.commit(
              List.of(Change.delete(main, Spaces.ITEMS, entry("BATCH").key(), Expectation.any())));
      case PUT_WITH_INDEX_ENTRY ->
          model.commit(
              List.of(
                  put(main, Spaces.ITEMS, entry("owner")),
                  put(main, Spaces.FIRST_INDEX, entry("owner"))));
      case PUT_WITH_CHECK ->
          model.commit(
              List.of(
                  Change.check(main, Spaces.ITEMS, entry("missing").key(), Expectation.absent()),
                  Change.put(
                      main,
                      Spaces.ITEMS,
                      entry("new").key(),
                      Expectation.absent(),
                      entry("new").value())));
      case DELETE_BATCH -> deleteAll(List.of(entry("owner"), entry("new")));
      case PUT_INDEX_ENTRY -> model.commit(List.of(put(main, Spaces.FIRST_INDEX, entry("PUT"))));
      case PUT_TOKEN -> model.commit(List.of(put(main, Spaces.TOKENS, entry("token"))));
      case PUT_WATERMARK -> model.commit(List.of(put(main, Spaces.WATERMARKS, entry("job"))));
      case PUT_LOG -> model.commit(List.of(put(main, Spaces.STREAM, entry("chunk"))));
      case CONSUME ->
          model.commit(
              List.of(
                  Change.delete(
                      main,
                      Spaces.DIRTY,
                      entry("BATCH").key(),
                      Expectation.unchanged(
                          model.space(main, Spaces.DIRTY).firstEntry().getValue()))));
      case LOCKED_COMMIT -> commitLocked(entry("PUT").key());
      case LOAD -> model.load(main, Spaces.ITEMS, entries("loaded", 3));
      case LOAD_LOG -> model.load(main, Spaces.STREAM, entries("loaded", 1));
      case LOAD_TOKENS -> model.load(main, Spaces.TOKENS, entries("loaded", 1));
      case LOAD_ITEMS -> model.loadItems(main, Spaces.FIRST_INDEX, entries("indexed", 3));
      case ALTER -> model.alter(main, Bytes.utf8("altered"), Set.of(Spaces.FIRST_INDEX));
      case ADD_INDEX ->
          model.alter(main, Bytes.utf8("added"), Set.of(Spaces.FIRST_INDEX, SECOND_INDEX));
      case DROP_INDEX -> model.alter(main, Bytes.utf8("dropped"), Set.of(SECOND_INDEX));
      case DELETE_TABLE -> model.delete(DOOMED);
      case REUSE_TABLE_ID -> model.create(DOOMED, "Doomed", 1000);
      case LARGEST_PUT -> putAll(List.of(largestItem()));
      case HEAVY_BATCH ->
          putAll(
              IntStream.range(0, 40)
                  .mapToObj(i -> entry("heavy" + i, "", Bytes.utf8("x".repeat(300_000))))
                  .toList());
      case LARGE_BATCH -> putAll(entries("batch", 6000));
      case LARGE_DELETE_BATCH -> deleteAll(List.copyOf(model.space(main, Spaces.ITEMS).values()));
      case LARGE_LOAD_ITEMS -> model.loadItems(main, SECOND_INDEX, entries("items", 1500));
      case LARGE_LOAD -> model.load(main, Spaces.ITEMS, entries("bulk", 3000));
      default ->
          Optional.ofNullable(instance.get().coordination())
              .ifPresent(store -> coordinate(call, store, Model.deadline()));
    }
  }

  private void coordinate(Call call, CoordinationStore store, Deadline deadline) {
    Bytes value = Bytes.utf8(call.name());
    VersionedKeyValueStore rows = store.keyValues();
    long revision = rows.get("tck", "row", deadline).map(VersionedRow::revision).orElse(0L);
    switch (call) {
      case CREATE_ROW -> rows.create("tck", "row", value, deadline);
      case UPDATE_ROW -> rows.update("tck", "row", revision, value, deadline);
      case DELETE_ROW -> rows.delete("tck", "row", revision, deadline);
      case BEGIN_INTENT -> store.intents().begin("intent", "scope", "kind", value, deadline);
      case COMPLETE_INTENT -> store.intents().complete("intent", value, deadline);
      case ADD_JOB -> store.jobs().add("job", "tck", value, Duration.ZERO, deadline);
      case CLAIM_JOB ->
          token = store.jobs().claim("tck", "owner", HOUR, deadline).orElseThrow().token();
      case CHECKPOINT_JOB -> store.jobs().checkpoint(claimedToken(), value, HOUR, deadline);
      case CANCEL_JOB -> store.jobs().cancel("job", deadline);
      case COMPLETE_JOB -> store.jobs().complete(claimedToken(), value, deadline);
      case PUBLISH ->
          store
              .publications()
              .publish(
                  new NewPublication(
                      "tck", value, List.of(), List.of(value, value), Optional.empty()),
                  deadline);
      default ->
          store
              .publications()
              .delete(store.publications().find("tck", deadline).orElseThrow().id(), deadline);
    }
  }

  private void putAll(List<Entry> items) {
    commitWithinLimits(items.stream().map(item -> put(main, Spaces.ITEMS, item)).toList());
  }

  private void deleteAll(List<Entry> items) {
    commitWithinLimits(
        items.stream()
            .map(item -> Change.delete(main, Spaces.ITEMS, item.key(), Expectation.any()))
            .toList());
  }

  /** Commits as many of the changes as one batch may hold. */
  private void commitWithinLimits(List<Change> changes) {
    Limits limits = storage().limits();
    int count = Math.min(changes.size(), limits.maxBatchEntries());
    while (model.batch(changes.subList(0, count)).bytes() > limits.maxBatchBytes()) {
      count = count * 9 / 10;
    }
    model.commit(changes.subList(0, count));
  }

  private Stream<Change> changeEverySpace(TableId table) {
    return Stream.concat(
        model.table(table).spaces().stream()
            .filter(space -> space != Spaces.TTL)
            .map(space -> put(table, space, entry("BATCH"))),
        Stream.of(
            Change.delete(table, Spaces.ITEMS, entry("SECOND_PUT").key(), Expectation.any())));
  }

  private Change replace(EntryKey key) {
    Expectation unchanged = Expectation.unchanged(model.space(main, Spaces.ITEMS).get(key));
    return Change.put(main, Spaces.ITEMS, key, unchanged, Model.value(key, Bytes.EMPTY))
        .wantingOld();
  }

  private void commitLocked(EntryKey key) {
    Batch batch = model.batch(List.of(replace(key)));
    storage()
        .lock(batch.tables(), List.of(new ReadKey(main, Spaces.ITEMS, key)), Model.deadline())
        .ifPresent(lock -> {
          try (lock) {
            model.record(batch, lock.commit(batch));
          }
        });
  }

  static Change put(TableId table, int space, Entry entry) {
    return Change.put(table, space, entry.key(), Expectation.any(), entry.value());
  }

  static Entry entry(String name) {
    return entry(name, "", Bytes.utf8(name));
  }

  static Entry entry(String partition, String sort, Bytes content) {
    EntryKey key = new EntryKey(Bytes.utf8(partition), Bytes.utf8(sort));
    return new Entry(key, WriteId.fresh(), Model.value(key, content));
  }

  private Entry largestItem() {
    int length = (int) Math.min(2_460_000, storage().limits().maxBatchBytes() - 4096);
    return entry("p".repeat(2048), "s".repeat(1024), Bytes.utf8("x".repeat(length)));
  }

  /** Every 300th entry is large, in case a backend treats large writes differently. */
  private static List<Entry> entries(String prefix, int count) {
    return IntStream.range(0, count)
        .mapToObj(i ->
            entry(prefix + i % 5, "" + i, Bytes.utf8("x".repeat(i % 300 == 299 ? 300_000 : 100))))
        .toList();
  }

  /** Returns the facts that have been acknowledged. */
  Map<String, String> expected() {
    return withMetadata(model.facts(), "first", instance.get().coordination());
  }

  /** Returns the facts that an instance has. */
  static Map<String, String> observe(BackendUnderTest.Instance open) {
    return withMetadata(
        Facts.read(open.storage()),
        open.storage().join("second", Model.deadline()),
        open.coordination());
  }

  private static Map<String, String> withMetadata(
      Map<String, String> facts, String deployment, @Nullable CoordinationStore store) {
    facts.put("cluster", deployment);
    if (store != null) {
      Deadline deadline = Model.deadline();
      facts.put("row", store.keyValues().get("tck", "row", deadline).toString());
      facts.put("intents", store.intents().active(deadline).toString());
      facts.put(
          "job",
          store
              .jobs()
              .find("job", deadline)
              .map(job -> List.of(job.generation(), job.progress(), job.cancelled(), job.result()))
              .toString());
      facts.put(
          "publication",
          store
              .publications()
              .find("tck", deadline)
              .map(found -> store.publications().parts(found.id(), deadline))
              .toString());
    }
    return facts;
  }

  private FencingToken claimedToken() {
    if (token == null) {
      throw new IllegalStateException("the script has not claimed its job yet");
    }
    return token;
  }
}
