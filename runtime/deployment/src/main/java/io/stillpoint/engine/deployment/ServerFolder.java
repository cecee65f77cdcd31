package io.stillpoint.engine.deployment;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** The location of this server's data folder. */
@Component(service = ServerFolder.class)
public final class ServerFolder {
  private final @Nullable Path path;

  @Activate
  public ServerFolder(BundleContext context) {
    String configured = context.getProperty("stillpoint.data");
    path = configured == null ? null : Path.of(configured);
  }

  private ServerFolder(@Nullable Path path) {
    this.path = path;
  }

  /** Returns the folder of an engine outside the OSGi framework. */
  public static ServerFolder at(Path path) {
    return new ServerFolder(path);
  }

  /** Returns the folder of an embedded engine that keeps no files. */
  public static ServerFolder none() {
    return new ServerFolder((Path) null);
  }

  /** Returns a path in the data folder, or in the working directory if there is no data folder. */
  public Path resolve(String relative) {
    return path == null ? Path.of(".", relative) : path.resolve(relative);
  }

  /** Returns null for an embedded engine that has no data folder. */
  @Nullable Path path() {
    return path;
  }
}
