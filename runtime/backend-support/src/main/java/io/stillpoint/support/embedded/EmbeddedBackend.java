package io.stillpoint.support.embedded;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.support.config.InstanceKeys;
import io.stillpoint.support.config.Setting;
import io.stillpoint.support.config.SettingTypes;
import io.stillpoint.support.config.SettingValues;
import io.stillpoint.support.config.SettingsSchema;
import io.stillpoint.support.config.SlotsSetting;
import io.stillpoint.support.lifecycle.BackendInstance;
import io.stillpoint.support.lifecycle.StatusListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Describes a backend on an {@link OrderedStore}. Keep it in a static field, next to the
 * declarations of its settings. Thread-safe once these are complete.
 *
 * <p>An opener runs on a background thread, and may block. If it throws, the instance is FAILED and
 * tries again. Operators see the exception's message, which must not contain a secret.
 */
public final class EmbeddedBackend {
  /** Opens a durable store. */
  public interface FolderOpener {
    /** Opens or creates the store in a folder, which exists and is locked against other users. */
    OrderedStore open(SettingValues values, Path folder) throws Exception;
  }

  /** Creates a store that is not durable. */
  public interface MemoryOpener {
    /** Returns an empty store. */
    OrderedStore open(SettingValues values) throws Exception;
  }

  private interface Opener {
    OrderedStore open(SettingValues values, @Nullable Path folder) throws Exception;
  }

  private static final long OPEN_SECONDS = 60;

  private final String name;
  private final int permits;
  private final Opener opener;
  private final SettingsSchema schema = new SettingsSchema().include(InstanceKeys.SCHEMA);
  private final Setting<Integer> slots = SlotsSetting.declare(schema);
  private final @Nullable Setting<String> path;

  private EmbeddedBackend(String name, int permits, boolean durable, Opener opener) {
    if (permits < 1) {
      throw new IllegalArgumentException("a backend needs at least one permit");
    }
    this.name = name;
    this.permits = permits;
    this.opener = opener;
    path =
        durable
            ? schema
                .declare("path", SettingTypes.text("a path"))
                .role(Setting.Role.RESOURCE)
                .describedAs("The store's folder. A relative path starts at the data folder.")
            : null;
  }

  /**
   * Describes a backend whose store keeps its files in the folder of the setting {@code path}.
   *
   * @param name the backend's name, as in its bundle's {@code stillpoint.backend} capability
   * @param permits the most snapshots of tables that may be open at once, at least 1
   */
  public static EmbeddedBackend durable(String name, int permits, FolderOpener opener) {
    return new EmbeddedBackend(
        name,
        permits,
        true,
        (values, folder) -> opener.open(values, Objects.requireNonNull(folder)));
  }

  /** Like {@link #durable}, for a store that loses its content when it closes. */
  public static EmbeddedBackend nonDurable(String name, int permits, MemoryOpener opener) {
    return new EmbeddedBackend(name, permits, false, (values, folder) -> opener.open(values));
  }

  String name() {
    return name;
  }

  /** Returns the adapter's settings, among which the backend may declare its own. */
  public SettingsSchema schema() {
    return schema;
  }

  BackendInstance start(SettingValues values, @Nullable Path dataFolder, StatusListener listener) {
    EmbeddedSettings settings = settings(values, dataFolder);
    return new EmbeddedInstance(
        name, settings, () -> opener.open(values, settings.folder()), listener);
  }

  private EmbeddedSettings settings(SettingValues values, @Nullable Path dataFolder) {
    Path base = dataFolder == null ? Path.of("") : dataFolder;
    return new EmbeddedSettings(
        values.get(InstanceKeys.INSTANCE),
        path == null ? null : base.resolve(values.get(path)).toAbsolutePath().normalize(),
        values.get(InstanceKeys.CONTROL_PLANE_DELAY),
        values.get(InstanceKeys.CONCURRENCY),
        permits,
        values.get(slots));
  }

  /**
   * Opens an instance without a server, for tests, and waits up to a minute until it serves. The
   * caller must close it.
   *
   * @param configuration the keys and values of an instance's file
   * @throws IOException if the instance fails or does not serve in time
   * @throws IllegalArgumentException if the configuration is invalid
   */
  public BackendInstance open(Map<String, ?> configuration) throws IOException {
    CompletableFuture<Void> serving = new CompletableFuture<>();
    BackendInstance instance =
        start(
            schema.read(configuration).requireValid(),
            null,
            (status, reason) -> {
              if (status == InstanceStatus.SERVING) {
                serving.complete(null);
              } else if (status == InstanceStatus.FAILED) {
                serving.completeExceptionally(new IOException(reason));
              }
            });
    try {
      serving.orTimeout(OPEN_SECONDS, TimeUnit.SECONDS).join();
      return instance;
    } catch (CompletionException e) {
      instance.close();
      throw new IOException("The instance does not serve: " + e.getCause(), e);
    }
  }

  /** Returns the service properties of such an instance, which select the TCK's contracts. */
  public Map<String, ?> properties(Map<String, ?> configuration) {
    Map<String, Object> properties =
        new HashMap<>(settings(schema.read(configuration), null).serviceProperties());
    properties.put(BackendProperties.BACKEND, name);
    properties.put(BackendProperties.UPDATE_MODE, UpdateMode.EXCLUSIVE.name());
    properties.put(BackendProperties.SCAN_ORDER, ScanOrder.KEY.name());
    properties.put(BackendProperties.NON_BLOCKING, true);
    return properties;
  }
}
