package io.stillpoint.engine.silence;

import static io.stillpoint.engine.silence.Peer.deadline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.NewPublication;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.Publications;
import io.stillpoint.api.coordination.Publications.PublishResult;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.silence.Example.Steps;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/** Changes of the metadata store. The survivor must then change the same row, job or intent. */
final class MetadataExamples {
  private static final String ROWS = "rows";
  private static final Bytes OLD = Bytes.utf8("old");
  private static final Bytes VICTIM = Bytes.utf8("victim");
  private static final Bytes SURVIVOR = Bytes.utf8("survivor");
  private static final Duration LEASE = Duration.ofSeconds(1);

  static final List<Example> ALL =
      List.of(
          example("create row", MetadataExamples::createRow),
          example("update row", MetadataExamples::updateRow),
          example("delete row", MetadataExamples::deleteRow),
          example("intent", MetadataExamples::beginAndCompleteIntent),
          example("publication", MetadataExamples::publish),
          example("claim job", MetadataExamples::claimJob),
          example("checkpoint job", MetadataExamples::checkpointJob),
          example("complete job", MetadataExamples::completeJob),
          new Example(
              "start server", scene -> new Steps(scene::startVictim, scene::startAndStopNewcomer)));

  private final CoordinationStore victim;
  private final CoordinationStore survivor;

  /** The name of everything that one run creates. */
  private final String name = UUID.randomUUID().toString();

  private MetadataExamples(Scene scene) {
    victim = scene.startVictim().metadata;
    survivor = scene.survivor.metadata;
  }

  private static Example example(String name, Function<MetadataExamples, Steps> setup) {
    return new Example(name, scene -> setup.apply(new MetadataExamples(scene)));
  }

  private Steps createRow() {
    return new Steps(
        () -> victim.keyValues().create(ROWS, name, VICTIM, deadline()),
        this::appendToRow,
        outcome -> outcome.assertAllows(rowBeginsWith(VICTIM)));
  }

  private Steps updateRow() {
    long revision = createOldRow();
    return new Steps(
        () -> victim.keyValues().update(ROWS, name, revision, VICTIM, deadline()),
        this::appendToRow,
        outcome -> outcome.assertAllows(rowBeginsWith(VICTIM)));
  }

  private Steps deleteRow() {
    long revision = createOldRow();
    return new Steps(
        () -> victim.keyValues().delete(ROWS, name, revision, deadline()),
        this::appendToRow,
        outcome -> outcome.assertAllows(!rowBeginsWith(OLD)));
  }

  private long createOldRow() {
    return survivor.keyValues().create(ROWS, name, OLD, deadline()).revision();
  }

  private void appendToRow() {
    VersionedKeyValueStore rows = survivor.keyValues();
    rows.get(ROWS, name, deadline())
        .ifPresentOrElse(
            row ->
                rows.update(ROWS, name, row.revision(), row.value().concat(SURVIVOR), deadline()),
            () -> rows.create(ROWS, name, SURVIVOR, deadline()));
  }

  private boolean rowBeginsWith(Bytes prefix) {
    String value = survivor.keyValues().get(ROWS, name, deadline()).orElseThrow().value().utf8();
    assertTrue(value.endsWith(SURVIVOR.utf8()), "the survivor's update is lost: " + value);
    return value.startsWith(prefix.utf8());
  }

  private Steps beginAndCompleteIntent() {
    Consumer<Intents> run =
        intents -> {
          intents.begin(name, name, "test", OLD, deadline());
          intents.complete(name, OLD, deadline());
        };
    return new Steps(
        () -> run.accept(victim.intents()),
        () -> run.accept(survivor.intents()),
        outcome ->
            assertTrue(
                survivor.intents().active(deadline()).stream()
                    .noneMatch(intent -> intent.key().equals(name))));
  }

  private Steps publish() {
    List<PinnedRevision> sources = List.of(new PinnedRevision(ROWS, name, createOldRow()));
    Publications publications = survivor.publications();
    return new Steps(
        () -> {
          PublishResult result =
              victim.publications().publish(publication(VICTIM, sources), deadline());
          if (result instanceof PublishResult.Stale || result instanceof PublishResult.Conflict) {
            throw new TransientException("the survivor came first");
          }
        },
        () -> {
          appendToRow();
          publications.publish(publication(SURVIVOR, List.of()), deadline());
        },
        outcome -> {
          Publication winner = publications.find(name, deadline()).orElseThrow();
          outcome.assertAllows(winner.digest().equals(VICTIM));
          assertEquals(
              List.of(winner.digest(), winner.digest()),
              publications.parts(winner.id(), deadline()));
        });
  }

  private NewPublication publication(Bytes author, List<PinnedRevision> sources) {
    return new NewPublication(name, author, sources, List.of(author, author), Optional.empty());
  }

  private Steps claimJob() {
    addJob();
    return new Steps(
        () -> claim(victim), this::finishJob, outcome -> assertEquals(SURVIVOR, job().result()));
  }

  private Steps checkpointJob() {
    addJob();
    FencingToken token = claim(victim);
    return new Steps(
        () -> victim.jobs().checkpoint(token, VICTIM, LEASE, deadline()),
        this::finishJob,
        outcome -> assertEquals(SURVIVOR, job().result()));
  }

  private Steps completeJob() {
    addJob();
    FencingToken token = claim(victim);
    return new Steps(
        () -> {
          if (!victim.jobs().complete(token, VICTIM, deadline())) {
            throw new TransientException("the claim has ended");
          }
        },
        this::finishJob,
        outcome -> outcome.assertAllows(job().result().equals(VICTIM)));
  }

  private void addJob() {
    survivor.jobs().add(name, name, OLD, Duration.ZERO, deadline());
  }

  private FencingToken claim(CoordinationStore store) {
    return store
        .jobs()
        .claim(name, store == victim ? "victim" : "survivor", LEASE, deadline())
        .orElseThrow(() -> new TransientException("the job cannot be claimed"))
        .token();
  }

  private void finishJob() {
    if (job().state() != Job.State.DONE) {
      assertTrue(survivor.jobs().complete(claim(survivor), SURVIVOR, deadline()));
    }
  }

  private Job job() {
    return survivor.jobs().find(name, deadline()).orElseThrow();
  }
}
