package io.stillpoint.tck.matrix;

import static io.stillpoint.tck.matrix.GenericDatabase.text;

import io.stillpoint.tck.mutant.Mutant;
import io.stillpoint.tck.process.WorkerProcess;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rows of the generic metadata store, on MongoDB and Cassandra. */
final class GenericStoreRows {
  private static final String PAUSE =
      "System.out.println(\"paused\"); while (deadline != null) {"
          + " java.util.concurrent.locks.LockSupport.park(); }";

  private static final Mutant NO_REVISION_CHECK =
      mutant("the revision check", "GenericRows", "current != expected || current == 0", "false")
          .edit(
              file("GenericRows"),
              "above(transaction, expectedRevision)",
              "1 + revision(transaction, key(collection, key))");
  private static final Mutant NO_SOURCE_CHECK =
      mutant(
          "the source revision check",
          "GenericPublications",
          "current != source.revision()",
          "false");
  private static final Mutant NO_SCOPE_CHECK =
      mutant("the active intent check", "GenericIntents", "holder.isPresent()", "false");
  private static final Mutant NO_TOKEN_CHECK =
      mutant("the token check", "StoredJob", "grant.equals(Optional.of(Grant.of(token)))", "true");
  private static final Mutant NO_RESTORE_CHECK =
      mutant("the comparison with the mark", "Membership", "stored < highest", "false");
  private static final Mutant PAUSE_IN_CREATION =
      mutant(
          "a pause",
          "MetadataTable",
          "view = view.alter(view.header().inEpoch(1), deadline);",
          PAUSE);
  private static final Mutant PAUSE_BEFORE_PUBLICATION =
      mutant(
          "a pause",
          "GenericPublications",
          "return new PublishResult.Created(publication);",
          "Object deadline = request; " + PAUSE + " return null;");

  private GenericStoreRows() {}

  private static Mutant mutant(String name, String className, String before, String after) {
    return Mutant.of(name, null, null).edit(file(className), before, after);
  }

  private static String file(String className) {
    return "metadata/" + className + ".java";
  }

  static List<Mutant> mutants() {
    return List.of(
        NO_REVISION_CHECK,
        NO_SOURCE_CHECK,
        NO_SCOPE_CHECK,
        NO_TOKEN_CHECK,
        NO_RESTORE_CHECK,
        PAUSE_IN_CREATION,
        PAUSE_BEFORE_PUBLICATION);
  }

  static List<Row> all() {
    return Stream.of(Store.MONGODB, Store.CASSANDRA).flatMap(GenericStoreRows::of).toList();
  }

  private static Stream<Row> of(Store store) {
    Rows rows = new Rows(store, new ArrayList<>());
    rows.add(
        "COORD-1/cas", null, GenericStoreRows::cas, "wins/conflicts/busy=20/140/0; lost updates=0");
    rows.add(
        "COORD-1/blind-control",
        NO_REVISION_CHECK,
        GenericStoreRows::cas,
        "wins/conflicts/busy=160/0/0; lost updates=140");
    rows.add("COORD-1/cas-processes", null, GenericStoreRows::count, "counter=80; lost updates=0");
    rows.add(
        "COORD-2/stale-source", null, GenericStoreRows::staleSource, "response=Stale; parts=none");
    rows.add(
        "COORD-2/stale-source-control",
        NO_SOURCE_CHECK,
        GenericStoreRows::staleSource,
        "response=Created; parts=8");
    rows.add(
        "COORD-2/kill-before-commit",
        null,
        GenericStoreRows::killPublisher,
        "before the retry=none; responses=Created Existing Conflict; parts=8");
    rows.add("COORD-3/race", null, GenericStoreRows::raceIntents, "created/busy=1/7; active=1");
    rows.add(
        "COORD-3/race-control",
        NO_SCOPE_CHECK,
        GenericStoreRows::raceIntents,
        "created/busy=8/0; active=8");
    rows.add(
        "COORD-4/stale-owner-fenced",
        null,
        GenericStoreRows::publishLate,
        "response=Fenced; parts=none");
    rows.add(
        "COORD-4/stale-owner-control",
        NO_TOKEN_CHECK,
        GenericStoreRows::publishLate,
        "response=Created; parts=8");
    rows.add(
        "COORD-5/workers",
        null,
        GenericStoreRows::drain,
        "completions=100; jobs done=100; jobs claimed more than once=0");
    rows.add(
        "COORD-5/lease-expiry",
        null,
        GenericStoreRows::completeLate,
        "late progress=FENCED; late completion=false; jobs done=0");
    rows.add(
        "COORD-5/lease-expiry-control",
        NO_TOKEN_CHECK,
        GenericStoreRows::completeLate,
        "late progress=HELD; late completion=true; jobs done=1");
    rows.add(
        "COORD-6/sigkill-then-rerun",
        null,
        GenericStoreRows::killCreator,
        "responses=Created Created; active=2; stores=1");
    rows.add(
        "COORD-7/restored",
        null,
        GenericStoreRows::restore,
        "token after a restart=HELD; token after the restore=FENCED");
    rows.add(
        "COORD-7/restored-control",
        NO_RESTORE_CHECK,
        GenericStoreRows::restore,
        "token after a restart=HELD; token after the restore=HELD");
    // The limit is that of the engine's calls. For this store, 100 ms is only a target.
    rows.add(
        "COORD-8/unrelated-writer",
        null,
        GenericStoreRows::publishSlowly,
        "longest write, ms=<5000; response=Created; parts=1000");
    return rows.list().stream();
  }

  private record Rows(Store store, List<Row> list) {
    void add(String title, Mutant removed, Row.Scenario scenario, String expectations) {
      Map<String, String> expected = new LinkedHashMap<>();
      for (String each : expectations.split("; ", -1)) {
        String[] labelAndValue = each.split("=", 2);
        expected.put(labelAndValue[0], labelAndValue[1]);
      }
      String[] requirementAndName = title.split("/", 2);
      list.add(
          new Row(
              requirementAndName[0], requirementAndName[1], store, removed, expected, scenario));
    }
  }

  private static void cas(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.call("counter k");
    run.observe("wins/conflicts/busy", client.call("cas k 8 20"));
    observeLostUpdates(run);
  }

  private static void count(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(2);
    clients.get(0).call("counter k");
    Run.broadcast(clients, "race 2 count k 20");
    run.observe("counter", observeLostUpdates(run));
  }

  /** Compares the counter, which it returns, with the revision, which counts the writes. */
  private static long observeLostUpdates(Run run) {
    ByteBuffer row = run.genericDatabase().values("ROWS", true).get(0);
    long updates = row.getLong() - 1;
    long counter = Long.parseLong(text(row));
    run.observe("lost updates", updates - counter);
    return counter;
  }

  private static void staleSource(Run run) throws Exception {
    WorkerProcess client = run.client();
    String revision = client.call("counter s");
    client.call("set s " + revision + " changed");
    run.observe("response", firstWord(client.call("publish p d 8 s " + revision)));
    run.observe("parts", parts(run));
  }

  private static void killPublisher(Run run) throws Exception {
    killWhenPaused(run.client(PAUSE_BEFORE_PUBLICATION), "publish p d 8");
    run.observe("before the retry", parts(run));
    WorkerProcess client = run.client();
    List<String> responses = new ArrayList<>();
    for (String digest : List.of("d", "d", "other")) {
      responses.add(firstWord(client.call("publish p " + digest + " 8")));
    }
    run.observe("responses", String.join(" ", responses));
    run.observe("parts", parts(run));
  }

  private static void killWhenPaused(WorkerProcess client, String command) throws Exception {
    expect("paused", client.call(command));
    client.kill();
  }

  /** Counts the stored parts of each publication. */
  private static String parts(Run run) {
    List<String> counts = new ArrayList<>();
    for (ByteBuffer fields : run.genericDatabase().values("PUBLICATION", false)) {
      // The ID, name, digest, epoch and declared number of parts; then the sources.
      skipTexts(fields, 3);
      fields.position(fields.position() + 2 * Long.BYTES);
      for (long sources = fields.getLong(); sources > 0; sources--) {
        skipTexts(fields, 2);
        fields.getLong();
      }
      fields.getLong();
      int parts = 0;
      while (fields.hasRemaining() && text(fields).equals("part " + parts)) {
        parts++;
      }
      counts.add(Integer.toString(parts));
    }
    return counts.isEmpty() ? "none" : String.join(" ", counts);
  }

  private static void skipTexts(ByteBuffer fields, int count) {
    IntStream.range(0, count).forEach(i -> text(fields));
  }

  private static void raceIntents(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(2);
    clients.get(0).send("race 4 intent a% scope");
    clients.get(1).send("race 4 intent b% scope");
    List<String> responses =
        List.of((clients.get(0).receive() + "," + clients.get(1).receive()).split(",", -1));
    run.observe(
        "created/busy",
        Collections.frequency(responses, "Created")
            + "/"
            + Collections.frequency(responses, "Busy"));
    run.observe("active", run.genericDatabase().values("ACTIVE_INTENTS", true).size());
  }

  /** Returns a client whose job another process has taken over while the client was frozen. */
  private static WorkerProcess supersededOwner(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(2);
    WorkerProcess former = clients.get(0);
    former.call("add job");
    expect("job", former.call("claim"));
    former.signal("STOP");
    expect("job", clients.get(1).call("claim"));
    former.signal("CONT");
    return former;
  }

  private static void publishLate(Run run) throws Exception {
    run.observe("response", firstWord(supersededOwner(run).call("ownerpublish p d 8")));
    run.observe("parts", parts(run));
  }

  private static void completeLate(Run run) throws Exception {
    WorkerProcess former = supersededOwner(run);
    run.observe("late progress", former.call("progress"));
    run.observe("late completion", former.call("complete"));
    run.observe("jobs done", run.genericDatabase().values("DONE_JOBS", true).size());
  }

  private static void drain(Run run) throws Exception {
    List<WorkerProcess> clients = run.clients(2);
    clients.get(0).call("addmany q 100");
    List<String> shares = Run.broadcast(clients, "drainall q");
    run.observe("completions", shares.stream().mapToLong(Long::parseLong).sum());
    List<ByteBuffer> done = run.genericDatabase().values("DONE_JOBS", true);
    run.observe("jobs done", done.size());
    // The generation follows the ID, queue, payload and state.
    done.forEach(fields -> skipTexts(fields, 4));
    run.observe(
        "jobs claimed more than once", done.stream().filter(job -> job.getLong() > 1).count());
  }

  /** The store has no migrations yet, so this interrupts its creation, which two others resume. */
  private static void killCreator(Run run) throws Exception {
    killWhenPaused(run.client(PAUSE_IN_CREATION), "intent lost scope");
    run.observe("responses", String.join(" ", Run.broadcast(run.clients(2), "intent key% scope%")));
    run.observe("active", run.genericDatabase().values("ACTIVE_INTENTS", true).size());
    run.observe("stores", run.genericDatabase().values("ANCHOR", false).size());
  }

  /** Another server is in the roster throughout, so no start begins an epoch for being alone. */
  private static void restore(Run run) throws Exception {
    run.client().call("counter other");
    WorkerProcess owner = run.client();
    owner.call("add job");
    owner.call("claim");
    String token = owner.call("token");
    Runnable restore = run.genericDatabase().backUp();

    owner = run.restart(owner);
    owner.call("use " + token);
    run.observe("token after a restart", owner.call("progress"));
    owner = run.restart(owner);
    restore.run();
    owner.call("use " + token);
    run.observe("token after the restore", owner.call("progress"));
  }

  private static void publishSlowly(Run run) throws Exception {
    WorkerProcess client = run.client();
    client.call("counter k");
    String[] response = client.call("longpublish 2000 k").split(" ", -1);
    run.observe("longest write, ms", response[1]);
    run.observe("response", response[0]);
    run.observe("parts", parts(run));
  }

  /** An installed server has no JUnit. */
  private static void expect(String expected, String response) {
    if (!expected.equals(response)) {
      throw new AssertionError("expected '" + expected + "' but the client printed " + response);
    }
  }

  private static String firstWord(String response) {
    return response.split(" ", -1)[0];
  }
}
