package io.stillpoint.postgres.database;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;
import static java.util.stream.Collectors.joining;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Address.Host;
import io.stillpoint.postgres.database.PrimaryMark.Timeline;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Threads;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which of a database's hosts is the current primary. The driver takes the first host that
 * accepts writes, but so does a former primary that has returned. This class therefore asks every
 * host for its timeline, and compares them with each other and with the {@link PrimaryMark}.
 *
 * <p>Only {@link #hostsInOrder}, {@link #describe} and {@link #warnings} are thread-safe.
 */
final class PrimaryFinder {
  /** Opens a connection to one host. Both the login and later statements have a time limit. */
  @FunctionalInterface
  interface Connector {
    Connection connect(Host host) throws SQLException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(PrimaryFinder.class);
  private static final Duration WATCH_INTERVAL = Duration.ofSeconds(2);

  private static final String SELECT_EVIDENCE =
      "SELECT current_setting('synchronous_standby_names') <> ''"
          + " AND current_setting('synchronous_commit') <> 'local',"
          // By name, because only privileged roles can see sync_state.
          + " EXISTS (SELECT FROM pg_stat_replication WHERE ARRAY[lower(application_name), '*'] &&"
          + " regexp_split_to_array(lower(current_setting('synchronous_standby_names')), '[ ,()\"]+')),"
          + " NOT EXISTS (SELECT%s), EXISTS (SELECT"
          + MembershipLock.FROM_LOCKS
          + ")";

  /** What shows that a primary has not been replaced by a host that does not answer. */
  private enum Evidence {
    /** It has a synchronous standby, other servers use it, or it has no data yet. */
    SUFFICIENT,
    /** There is none. A failover is no more likely than the outage of a standby. */
    NONE,
    /** It has lost its synchronous standby, as a former primary has, and can commit nothing. */
    CONTRARY
  }

  /** The result of asking one host. */
  private sealed interface Result {}

  private record Answer(Host host, DatabaseIdentity identity, Evidence evidence) implements Result {
    boolean isFormerPrimaryOf(Answer current) {
      return !identity.standby()
          && identity.system().equals(current.identity().system())
          && identity.timeline() < current.identity().timeline();
    }
  }

  private record Silence(Host host, SQLException cause) implements Result {}

  private final String instance;
  private final Address address;
  private final PrimaryMark mark;
  private final Connector connector;

  /** Null until the first search, and always if there is only one host. */
  private volatile @Nullable Answer primary;

  private volatile String description = "";
  private volatile List<String> warnings = List.of();

  private List<CompletableFuture<Result>> watching = List.of();
  private Deadline nextWatch = Deadline.after(WATCH_INTERVAL);

  PrimaryFinder(String instance, Address address, PrimaryMark mark, Connector connector) {
    this.instance = instance;
    this.address = address;
    this.mark = mark;
    this.connector = connector;
  }

  /** Returns the hosts with the primary first, so that the driver does not wait for a dead one. */
  List<Host> hostsInOrder() {
    Answer found = primary;
    return found == null
        ? address.hosts()
        : address.hosts().stream().sorted(comparing(host -> !host.equals(found.host()))).toList();
  }

  /**
   * Asks all hosts at once, and chooses the primary. Does nothing if there is only one host.
   *
   * @throws NoPrimaryException if none of the hosts that answer may be used
   */
  void search() throws SQLException {
    if (!address.hasSeveralHosts()) {
      return;
    }
    List<Answer> answers = new ArrayList<>();
    List<Silence> silent = new ArrayList<>();
    for (CompletableFuture<Result> running : askAll(address.hosts())) {
      Result result = Stages.await(running);
      if (result instanceof Answer answer) {
        answers.add(answer);
      } else {
        silent.add((Silence) result);
      }
    }
    primary = choose(answers, silent);
    watching = List.of();
    warnings = List.of();
  }

  /**
   * Checks the database to which the driver has connected.
   *
   * @throws NoPrimaryException if it is not the current primary
   */
  void verify(DatabaseIdentity connected) throws SQLException {
    Answer found = primary;
    if (!address.hasSeveralHosts()) {
      choose(List.of(new Answer(address.hosts().get(0), connected, Evidence.NONE)), List.of());
    } else if (found == null || !found.identity().equals(connected)) {
      throw new NoPrimaryException(
          address, "has just lost its primary. The instance reconnects automatically");
    }
    String verified = hostsInOrder().get(0) + " (timeline " + connected.timeline() + ")";
    if (!description.isEmpty() && !description.equals(verified)) {
      LOG.info(
          "Instance {}: the primary of database '{}' has changed from {} to {}",
          instance,
          address.database(),
          description,
          verified);
    }
    description = verified;
  }

  /** Returns the host and timeline that were last verified. */
  String describe() {
    return description;
  }

  /** Returns a warning for each former primary that has answered the latest inquiry. */
  List<String> warnings() {
    return warnings;
  }

  private void noteFormerPrimaries(Answer current) {
    List<String> found = new ArrayList<>();
    for (CompletableFuture<Result> finished : watching) {
      if (finished.getNow(null) instanceof Answer former && former.isFormerPrimaryOf(current)) {
        found.add(
            ("%s is a former primary on timeline %s, and is still running. This server uses %s."
                    + " Stop it or make it a standby, before another client writes to it.")
                .formatted(former.host(), former.identity().timeline(), description));
      }
    }
    warnings = List.copyOf(found);
  }

  /**
   * Returns whether another host has been seen on a later timeline, although the primary may still
   * be running. Asks the other hosts in the background, so call it regularly. Does not wait for
   * them.
   */
  boolean isPrimaryReplaced() throws SQLException {
    Answer found = primary;
    if (found == null) {
      return false;
    }
    for (CompletableFuture<Result> running : watching) {
      if (running.getNow(null) instanceof Answer other
          && other.identity().system().equals(found.identity().system())
          && other.identity().timeline() > found.identity().timeline()) {
        mark.advance(other.identity());
        return true;
      }
    }
    if (nextWatch.hasPassed() && watching.stream().allMatch(CompletableFuture::isDone)) {
      noteFormerPrimaries(found);
      watching = askAll(address.hosts().stream().filter(h -> !h.equals(found.host())).toList());
      nextWatch = Deadline.after(WATCH_INTERVAL);
    }
    return false;
  }

  /**
   * Returns the primary on the latest timeline, and advances the mark.
   *
   * @throws NoPrimaryException if there is none, or it may be a former primary
   */
  private Answer choose(List<Answer> answers, List<Silence> silent) throws SQLException {
    mark.withdrawObjection();
    Optional<Timeline> marked = mark.read();
    // The hosts with the system identifier that this server has used before.
    List<Answer> known =
        answers.stream()
            .filter(a -> marked.filter(m -> m.system().equals(a.identity().system())).isPresent())
            .toList();
    for (Answer answer : known) {
      mark.advance(answer.identity());
    }
    List<Answer> cluster = known.isEmpty() ? answers : known;
    Answer latest =
        cluster.stream()
            .filter(answer -> !answer.identity().standby())
            .max(comparingLong(answer -> answer.identity().timeline()))
            .orElseThrow(() -> noPrimary(cluster, silent));
    requireNoRival(latest, cluster);
    if (!known.isEmpty()) {
      requireNotBehind(latest, mark.read().orElseThrow().number());
    } else if (marked.isPresent() && !silent.isEmpty()) {
      mark.objectToLoss(latest.identity());
      throw unconfirmed(latest, "has another system identifier than before", silent, "run recover");
    }
    if (!silent.isEmpty() && latest.evidence() == Evidence.CONTRARY) {
      // No objection, because this primary could commit nothing even with an operator's consent.
      throw unconfirmed(
          latest,
          "lacks its synchronous standby",
          silent,
          "give the primary another standby or clear its synchronous_standby_names");
    }
    if (!silent.isEmpty()
        && latest.evidence() == Evidence.NONE
        && known.isEmpty()
        && !mark.isConfirmed(latest.identity())) {
      mark.objectUntilConfirmed(latest.identity(), riskOfUsing(latest, silent));
      throw unconfirmed(
          latest, "is new to this server and not in use by others", silent, "run recover");
    }
    mark.advance(latest.identity());
    return latest;
  }

  /** Prefers an error that needs an operator, such as a wrong password, to an outage. */
  private SQLException noPrimary(List<Answer> standbys, List<Silence> silent) {
    Optional<SQLException> error =
        silent.stream().map(Silence::cause).min(comparing(SqlErrors::isUnreachable));
    if (error.isPresent() && (standbys.isEmpty() || !SqlErrors.isUnreachable(error.get()))) {
      return error.get();
    }
    return new NoPrimaryException(
        address,
        "has no primary, because %s is a standby: connect to the primary, or promote the standby"
            .formatted(standbys.get(0).host()));
  }

  private void requireNoRival(Answer latest, List<Answer> cluster) throws NoPrimaryException {
    DatabaseIdentity chosen = latest.identity();
    for (Answer answer : cluster) {
      DatabaseIdentity other = answer.identity();
      if (!other.system().equals(chosen.system())) {
        throw new NoPrimaryException(
            address,
            "is ambiguous, because %s and %s have different system identifiers: list only a primary and its standbys"
                .formatted(latest.host(), answer.host()));
      }
      if (!other.standby() && other.timeline() == chosen.timeline() && !other.equals(chosen)) {
        throw new NoPrimaryException(
            address,
            "has two primaries on timeline %s, %s and %s: stop the wrong one"
                .formatted(chosen.timeline(), latest.host(), answer.host()));
      }
      requireNotBehind(latest, other.timeline());
    }
  }

  private void requireNotBehind(Answer latest, long timeline) throws NoPrimaryException {
    if (latest.identity().timeline() < timeline) {
      mark.objectToLoss(latest.identity());
      throw new NoPrimaryException(
          address,
          ("has only a former primary: %s is on timeline %s, but this server has seen timeline %s."
                  + " Start the current primary. To discard the later writes instead, stop the"
                  + " hosts that have them and run recover")
              .formatted(latest.host(), latest.identity().timeline(), timeline));
    }
  }

  private NoPrimaryException unconfirmed(
      Answer latest, String finding, List<Silence> silent, String alternative) {
    return new NoPrimaryException(
        address,
        ("may have another primary than %s, which %s. There is no answer from %s (%s): start that"
                + " host or, if it has no later data, %s")
            .formatted(
                latest.host(),
                finding,
                silent.get(0).host(),
                silent.get(0).cause().getMessage(),
                alternative));
  }

  private static String riskOfUsing(Answer latest, List<Silence> silent) {
    String others = silent.stream().map(each -> each.host().toString()).collect(joining(" or "));
    return ("Uses %s (timeline %s) as the primary, for each instance on this server that lists it."
            + " If %s was promoted later, the writes that are only there are missing, and new"
            + " writes are lost when it returns.")
        .formatted(latest.host(), latest.identity().timeline(), others);
  }

  private List<CompletableFuture<Result>> askAll(List<Host> hosts) {
    String thread = "stillpoint-postgres-probe-" + instance;
    return hosts.stream()
        .map(host ->
            CompletableFuture.supplyAsync(() -> ask(host), task -> Threads.start(thread, task)))
        .toList();
  }

  private Result ask(Host host) {
    try (Connection connection = connector.connect(host)) {
      return new Answer(host, DatabaseIdentity.of(connection, address), readEvidence(connection));
    } catch (SQLException e) {
      return new Silence(host, e);
    }
  }

  private Evidence readEvidence(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(SELECT_EVIDENCE.formatted(Migrations.fromFirstTable(address)))) {
      row.next();
      boolean synchronous = row.getBoolean(1);
      boolean hasStandby = row.getBoolean(2);
      boolean empty = row.getBoolean(3);
      boolean inUse = row.getBoolean(4);
      if (synchronous) {
        return hasStandby ? Evidence.SUFFICIENT : Evidence.CONTRARY;
      }
      return empty || inUse ? Evidence.SUFFICIENT : Evidence.NONE;
    }
  }
}
