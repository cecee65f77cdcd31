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

  ServerFolder(@Nullable Path path) {
    this.path = path;
  }

  /** Returns the folder of an embedded engine that keeps no files. */
  public static ServerFolder none() {
    return new ServerFolder((Path) null);
  }

  /** Returns null for an embedded engine that has no data folder. */
  @Nullable Path path() {
    return path;
  }
}
