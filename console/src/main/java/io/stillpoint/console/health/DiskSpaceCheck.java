package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.backup.admin.Backups;
import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Reports full and read-only disks under every place that the server writes: the data folder, the
 * files of embedded databases, and local backup folders. Thread-safe.
 */
@Component(property = {"hc.name=disk space", "hc.tags=" + HealthMonitor.LOGGED})
public final class DiskSpaceCheck implements HealthCheck, MetricSource {
  /** A disk is nearly full below this much, or below a tenth of its size if that is less. */
  private static final long LOW_BYTES = 1L << 30;

  /** Too little for the next write of a database, even if a single byte still fits. */
  private static final long FULL_BYTES = 1L << 20;

  /** Optional, because the other disks matter also while the engine is stopped. */
  @Reference volatile Optional<Backups> backups;

  private final BundleContext context;

  @Activate
  public DiskSpaceCheck(BundleContext context) {
    this.context = context;
  }

  /**
   * The state of the disk under one path.
   *
   * @param store null if unknown
   * @param size 0 if unknown, as on some network file systems
   * @param problem why the path cannot be written
   */
  private record Disk(@Nullable FileStore store, long free, long size, Optional<String> problem) {}

  private Set<Path> paths() {
    Set<Path> paths = new LinkedHashSet<>();
    String data = context.getProperty("stillpoint.data");
    if (data != null) {
      // A subfolder may be a link or a mount point.
      List.of("", "log", "cache").forEach(folder -> paths.add(Path.of(data, folder)));
    }
    paths.addAll(instancesByFile().keySet());
    backups.ifPresent(service -> paths.addAll(service.folders()));
    return paths;
  }

  private Map<Path, String> instancesByFile() {
    Map<Path, String> instances = new LinkedHashMap<>();
    try {
      String key = BackendProperties.PATH;
      ServiceReference<?>[] services = context.getAllServiceReferences(null, "(" + key + "=*)");
      for (int i = 0; services != null && i < services.length; i++) {
        instances.put(
            Path.of(services[i].getProperty(key).toString()),
            Objects.toString(services[i].getProperty(BackendProperties.INSTANCE), ""));
      }
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
    return instances;
  }

  private static Disk inspect(Path path) {
    Path existing = path.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    try {
      Path real = existing.toRealPath();
      FileStore store = Files.getFileStore(real);
      return new Disk(store, store.getUsableSpace(), store.getTotalSpace(), tryWriting(real));
    } catch (IOException e) {
      return new Disk(null, 0, 0, Optional.of(e.toString()));
    }
  }

  /**
   * Writes a byte, because the free space shows neither a quota nor a lack of inodes. Never opens a
   * database file: closing it would release the locks that this process holds on it.
   */
  private static Optional<String> tryWriting(Path existing) {
    // A backup store ignores such a name.
    String name = "." + UUID.randomUUID() + ".part";
    Path probe =
        Files.isDirectory(existing) ? existing.resolve(name) : existing.resolveSibling(name);
    try (OutputStream out =
        Files.newOutputStream(
            probe, StandardOpenOption.CREATE_NEW, StandardOpenOption.DELETE_ON_CLOSE)) {
      out.write(0);
      return Files.isWritable(existing) ? Optional.empty() : Optional.of("Permission denied");
    } catch (AccessDeniedException e) {
      return Optional.of("Permission denied");
    } catch (FileSystemException e) {
      return Optional.of(Objects.requireNonNullElse(e.getReason(), "Cannot create a file"));
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Result execute() {
    ResultLog log = new ResultLog();
    Set<FileStore> listed = new HashSet<>();
    for (Path path : paths()) {
      Disk disk = inspect(path);
      String free = Formats.bytes(disk.free()) + " free in " + path;
      if (disk.problem().isPresent()) {
        log.add(
            new ResultLog.Entry(
                CRITICAL,
                "%s cannot be written (%s). Check the disk's free space, mount options and permissions."
                    .formatted(path, disk.problem().get())));
      } else if (disk.size() > 0 && disk.free() < FULL_BYTES) {
        log.add(new ResultLog.Entry(CRITICAL, "The disk is full: " + free + ". Free some space."));
      } else if (disk.free() < Math.min(LOW_BYTES, disk.size() / 10)) {
        log.add(
            new ResultLog.Entry(WARN, "Only " + free + ". Free some space before writes fail."));
      } else if (listed.add(disk.store())) {
        log.add(new ResultLog.Entry(OK, free));
      }
    }
    return log.iterator().hasNext()
        ? new Result(log)
        : new Result(OK, "This server writes no files");
  }

  @Override
  public List<Metric> metrics() {
    List<Metric> metrics = new ArrayList<>();
    Map<Path, String> instances = instancesByFile();
    for (Path path : paths()) {
      Disk disk = inspect(path);
      Map<String, String> labels =
          Map.of("path", path.toString(), "backend_instance", instances.getOrDefault(path, ""));
      metrics.add(
          new Metric(
              "disk_writable",
              "Whether the path can be written",
              labels,
              disk.problem().isEmpty() ? 1 : 0));
      if (disk.size() > 0) {
        metrics.add(new Metric("disk_free_bytes", "Free disk space", labels, (double) disk.free()));
        metrics.add(new Metric("disk_size_bytes", "Disk size", labels, (double) disk.size()));
      }
    }
    return metrics;
  }
}
