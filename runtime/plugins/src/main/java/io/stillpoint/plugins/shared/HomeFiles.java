package io.stillpoint.plugins.shared;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.plugins.Owner;
import io.stillpoint.plugins.SharedConfiguration;
import io.stillpoint.plugins.config.ConfigurationModel;
import io.stillpoint.plugins.config.ConfigurationReconciler;
import io.stillpoint.plugins.config.Definition;
import io.stillpoint.plugins.config.Subject;
import io.stillpoint.server.config.ConfigurationFileEditor;
import io.stillpoint.server.config.ServerKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Writes the files that lead a server to its home. They are the only ones in {@code etc/} that a
 * command changes. Needs no metadata store. Methods block, and throw {@link AdminException}.
 * Thread-safe.
 */
@Component(service = HomeFiles.class)
public final class HomeFiles {
  private static final Duration SERVING_TIMEOUT = Duration.ofSeconds(60);

  private final Path etc;
  private final ConfigurationReconciler reconciler;

  @Activate
  public HomeFiles(BundleContext context, @Reference ConfigurationReconciler reconciler) {
    etc = Path.of(context.getProperty("stillpoint.etc"));
    this.reconciler = reconciler;
  }

  /**
   * Changes the file of the home instance, and waits until that serves. Undoes a refused change.
   */
  synchronized void change(Definition home, SharedConfiguration.Edit edit) {
    Path file = etc.resolve(Path.of(home.owner().name()).getFileName());
    try {
      byte[] before = Files.readAllBytes(file);
      ConfigurationFileEditor.edit(file, edit.set(), edit.unset());
      try {
        reconciler.apply(home.subject());
      } catch (AdminException e) {
        ConfigurationFileEditor.replace(file, before);
        throw e;
      }
    } catch (IOException e) {
      throw new AdminException(
          "Cannot write " + home.owner() + " (" + e + "). Change the file where it comes from.");
    }
    // The address stays even then: a restored database is refused until recover accepts it.
    DeclaredConfiguration.failOn(
        reconciler
            .awaitServing(home.instance(), SERVING_TIMEOUT)
            .map(problem ->
                home.owner() + " was changed, but the instance does not serve yet: " + problem));
  }

  /** Makes the next start go straight to the instance to which the metadata store has moved. */
  synchronized void adopt(String home) {
    ConfigurationModel model = reconciler.readModel();
    boolean named = model.home().equals(home);
    for (Owner owner : model.ownersOf(ServerKeys.PID, ServerKeys.HOME.key())) {
      if (!named && owner.kind() == Owner.Kind.OPTION) {
        throw new AdminException(
            "%s still names the old home. Restart this server with the new URL and ?instance=%s."
                .formatted(owner, home));
      }
    }
    Definition running = reconciler.inEffect().get(Subject.instance(home));
    if (running != null && model.localDefinition(running.subject()).isEmpty()) {
      write(unusedFileFor(running), running.values());
    }
    if (!named) {
      write(etc.resolve(ServerKeys.FILE), Map.of(ServerKeys.HOME.key(), home));
    }
  }

  /** A label has no meaning, so the obvious name may be taken by another instance. */
  private Path unusedFileFor(Definition instance) {
    String stem = instance.pid() + "-" + instance.instance();
    while (Files.exists(etc.resolve(stem + ".cfg"))) {
      stem += "-home";
    }
    return etc.resolve(stem + ".cfg");
  }

  private static void write(Path file, Map<String, String> lines) {
    try {
      ConfigurationFileEditor.edit(file, lines, List.of());
    } catch (IOException e) {
      throw new AdminException(
          "Cannot write etc/%s (%s). Give it these lines: %s."
              .formatted(
                  file.getFileName(),
                  e,
                  new TreeMap<>(lines)
                      .entrySet().stream().map(Object::toString).collect(Collectors.joining(" "))));
    }
  }
}
