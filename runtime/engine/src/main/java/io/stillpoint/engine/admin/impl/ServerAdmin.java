package io.stillpoint.engine.admin.impl;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.HomeMover;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.dynamodb.auth.KeyRing;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.support.hook.StepListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link Servers}, and reports this server to the others if the store is shared. */
@Component(
    service = {Servers.class, ServerAdmin.class},
    immediate = true)
public final class ServerAdmin implements Servers {
  private static final Logger LOG = LoggerFactory.getLogger(ServerAdmin.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  /** Short, so that a server appears soon after its metadata store has become available. */
  private static final Duration TICK = Duration.ofSeconds(1);

  private final BundleContext context;
  private final NameRegistry registry;
  private final KeyRing keys;
  private final HomeMover mover;
  private final ServerRows rows;
  private final Scheduler scheduler;
  private final String id;

  /** Null until the first report. */
  private volatile @Nullable Countdown nextReport;

  /** A starting server fails its checks, so it reports at up to this many ticks until it passes. */
  private int quickReports = 60;

  @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
  volatile @Nullable HealthSource healthSource;

  @Activate
  public ServerAdmin(
      BundleContext context,
      @Reference BackendDirectory backends,
      @Reference NameRegistry registry,
      @Reference KeyRing keys) {
    this.context = context;
    this.registry = registry;
    this.keys = keys;
    mover = new HomeMover(backends, registry, StepListener.none());
    rows = new ServerRows(registry);
    id = readId(context.getProperty("stillpoint.data"));
    scheduler = new Scheduler(backends.clock(), "server-report", 1);
    scheduler.repeat(this::report, TICK, TICK);
  }

  /** Returns the ID in {@code data/server.id}. Losing that file only changes the server's row. */
  private static String readId(@Nullable String dataFolder) {
    String id = UUID.randomUUID().toString().substring(0, 8);
    try {
      if (dataFolder != null) {
        Path file = Files.createDirectories(Path.of(dataFolder, "data")).resolve("server.id");
        boolean exists = Files.exists(file) && !Files.readString(file).isBlank();
        return Files.readString(exists ? file : Files.writeString(file, id)).strip();
      }
    } catch (IOException e) {
      LOG.warn("The server's ID will change at the next start: {}", e.toString());
    }
    return id;
  }

  @Override
  public List<Summary> list() {
    return Stream.concat(Stream.of(describeSelf()), others().stream()).toList();
  }

  @Override
  public List<Summary> others() {
    return AdminErrors.translate("server:list", () -> rows.listExcept(id, Deadline.after(TIMEOUT)));
  }

  @Override
  public void moveHome(String instance) {
    try {
      mover.moveTo(instance);
    } catch (StorageException | ServiceException e) {
      boolean refused = e instanceof ServiceException service && service.type().status() < 500;
      throw new AdminException(
          "Cannot move the metadata store. "
              + Throwables.message(e)
              + (refused
                  ? ""
                  : " backend:list shows the instances, and health:check which one has the store. It is safe to repeat the command."));
    }
  }

  private void report() {
    Countdown due = nextReport;
    if (!registry.isShared() || (due != null && !due.hasPassed())) {
      return;
    }
    try {
      // Purges expired rows, and fails before the health checks run if the store is unavailable.
      rows.listExcept(id, Deadline.after(TIMEOUT));
      Summary self = describeSelf();
      boolean soon = (self.health().equals("FAILED") || healthSource == null) && quickReports > 0;
      quickReports = soon ? quickReports - 1 : 0;
      nextReport = registry.clock().after(soon ? Duration.ZERO : REPORT_INTERVAL);
      rows.put(self, Deadline.after(TIMEOUT));
    } catch (StorageException | ServiceException e) {
      LOG.debug("Cannot report this server to the others: {}", e.getMessage());
    }
  }

  private Summary describeSelf() {
    HealthSource source = healthSource;
    Health health =
        source == null
            ? new Health(
                address().isEmpty() ? "FAILED" : "WARNING",
                List.of("The console bundle is not running."))
            : source.health();
    Map<String, String> bundles = new TreeMap<>();
    for (Bundle bundle : context.getBundles()) {
      bundles.put(String.valueOf(bundle.getSymbolicName()), bundle.getVersion().toString());
    }
    return new Summary(
        id,
        host(),
        address(),
        context.getBundle().getVersion().toString(),
        bundles,
        health.status(),
        health.findings(),
        keys.rotation().fingerprints(),
        registry.clock().instant(),
        true);
  }

  private static String host() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      // The message begins with the name that did not resolve.
      return Throwables.message(e).split(":", 2)[0];
    }
  }

  private String address() {
    // By name, because the engine cannot depend on the http bundle.
    ServiceReference<?> endpoint = context.getServiceReference("io.stillpoint.http.Endpoint");
    return endpoint == null
        ? ""
        : Objects.toString(endpoint.getProperty("stillpoint.http.address"), "");
  }

  @Deactivate
  void close() {
    scheduler.close();
    try {
      if (nextReport != null) {
        rows.remove(id, Deadline.after(TICK));
      }
    } catch (StorageException | ServiceException e) {
      LOG.debug("This server stays listed until its report expires: {}", e.getMessage());
    }
  }
}
