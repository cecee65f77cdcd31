package io.stillpoint.engine.deployment;

import static io.stillpoint.engine.codec.FieldType.EPOCH_MILLIS;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.engine.codec.FieldType.mapOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the servers' reports in the metadata store, and tells which servers are live and which
 * instances they reach. Methods that take a deadline block, and fail as {@link Metadata} does.
 * Thread-safe.
 */
@Component(service = ServerRegistry.class)
public final class ServerRegistry {
  private static final Logger LOG = LoggerFactory.getLogger(ServerRegistry.class);

  static final String COLLECTION = "server";

  /** The key in a report's instances that stands for all those that it does not name. */
  public static final String ANY_OTHER = "*";

  private static final Duration MAX_SILENCE = Duration.ofMinutes(1);
  private static final Duration RETENTION = Duration.ofDays(1);
  private static final int MAX_SERVERS = 10_000;

  /** Whether a server can use an instance. */
  public enum Reach {
    SERVING,
    /** The instance is expected to serve without an operator's help. */
    CONNECTING,
    /** The server does not define the instance, refuses it, or it has failed. */
    NONE
  }

  /**
   * What a server says about itself.
   *
   * @param contact by that server's clock
   * @param instances by name, or by {@link #ANY_OTHER}
   * @param details the fields that only people read
   */
  public record Report(
      String id, Instant contact, Map<String, Reach> instances, ServerDetails details) {

    public Reach reach(String instance) {
      return instances.getOrDefault(instance, instances.getOrDefault(ANY_OTHER, Reach.NONE));
    }

    /** Returns the instances that the server is known to serve. */
    public List<String> serving() {
      return instances.keySet().stream().filter(name -> reach(name) == Reach.SERVING).toList();
    }
  }

  /** Another server's last report, and whether that server is still reporting. */
  public record Peer(Report report, boolean live) {}

  /** The revision of a row as this server last saw it, and when that sighting stops counting. */
  private record Sighting(long revision, Countdown silent) {}

  private final Metadata metadata;
  private final EngineClock clock;
  private final String id;
  private final Map<String, Sighting> sightings = new ConcurrentHashMap<>();

  @Activate
  public ServerRegistry(
      @Reference BackendDirectory backends,
      @Reference Metadata metadata,
      @Reference ServerFolder folder) {
    this.metadata = metadata;
    clock = backends.clock();
    id = readId(folder.path());
    backends.services().identifyServer(id, folder.path());
  }

  private static String readId(@Nullable Path dataFolder) {
    String id = UUID.randomUUID().toString().substring(0, 8);
    try {
      if (dataFolder != null) {
        Path file = Files.createDirectories(dataFolder.resolve("data")).resolve("server.id");
        boolean exists = Files.exists(file) && !Files.readString(file).isBlank();
        return Files.readString(exists ? file : Files.writeString(file, id)).strip();
      }
    } catch (IOException e) {
      LOG.warn("The server's ID will change at the next start: {}", e.toString());
    }
    return id;
  }

  /** Returns this server's ID, which is kept in {@code data/server.id}. */
  public String id() {
    return id;
  }

  public void put(Report report, Deadline deadline) {
    Bytes value = codec(report.id()).encode(report);
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      VersionedKeyValueStore rows = lease.service().keyValues();
      rows.get(COLLECTION, report.id(), deadline)
          .ifPresentOrElse(
              row -> rows.update(COLLECTION, row.key(), row.revision(), value, deadline),
              () -> rows.create(COLLECTION, report.id(), value, deadline));
    }
  }

  /** Removes this server's report. */
  public void leave(Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      VersionedKeyValueStore rows = lease.service().keyValues();
      rows.get(COLLECTION, id, deadline)
          .ifPresent(row -> rows.delete(COLLECTION, id, row.revision(), deadline));
    }
  }

  /** Returns the other servers by ID, and deletes the reports that have expired. */
  public List<Peer> others(Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      return others(lease.service(), deadline);
    }
  }

  private List<Peer> others(CoordinationStore store, Deadline deadline) {
    List<Peer> peers = new ArrayList<>();
    for (VersionedRow row : store.keyValues().list(COLLECTION, "", MAX_SERVERS, deadline)) {
      Report report = codec(row.key()).decode(row.value());
      boolean live = isLive(row, report);
      if (!live && age(report).compareTo(RETENTION) > 0) {
        delete(store, row, deadline);
      } else if (!report.id().equals(id)) {
        peers.add(new Peer(report, live));
      }
    }
    return peers;
  }

  /** Returns the reports of the other servers that are running. */
  public List<Report> running(Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      return lease.service().hasOtherServers(deadline)
          ? others(lease.service(), deadline).stream().filter(Peer::live).map(Peer::report).toList()
          : List.of();
    }
  }

  /** Returns the latest time that another server has reported, or empty if this one runs alone. */
  public Optional<Instant> latestOtherClock(Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      if (!lease.service().hasOtherServers(deadline)) {
        return Optional.empty();
      }
      return lease.service().keyValues().list(COLLECTION, "", MAX_SERVERS, deadline).stream()
          .filter(row -> !row.key().equals(id))
          .map(row -> codec(row.key()).decode(row.value()).contact())
          .max(Instant::compareTo);
    }
  }

  /**
   * A server is live while its row keeps changing, whatever its clock says. Its clock serves only
   * as a guess for a row that this server sees for the first time.
   */
  private boolean isLive(VersionedRow row, Report report) {
    Sighting latest =
        sightings.compute(
            row.key(),
            (key, last) -> {
              if (last != null && last.revision() == row.revision()) {
                return last;
              }
              boolean overdue = last == null && age(report).compareTo(MAX_SILENCE) > 0;
              return new Sighting(
                  row.revision(), clock.after(overdue ? Duration.ZERO : MAX_SILENCE));
            });
    return !latest.silent().hasPassed();
  }

  private Duration age(Report report) {
    return Duration.between(report.contact(), clock.instant());
  }

  private static void delete(CoordinationStore store, VersionedRow row, Deadline deadline) {
    try {
      store.keyValues().delete(COLLECTION, row.key(), row.revision(), deadline);
    } catch (StaleRevisionException e) {
      // Its server has returned, or another one has deleted it.
    }
  }

  /** Returns the codec of a server's report. The ID is the key of its row. */
  static RecordCodec<Report> codec(String id) {
    return RecordCodec.json(
        "server report",
        fields ->
            new Report(
                id,
                fields.required("contact", EPOCH_MILLIS, Report::contact),
                fields.required("instances", mapOf(enumOf(Reach.class)), Report::instances),
                fields.inline(ServerDetails.LAYOUT, Report::details)));
  }
}
