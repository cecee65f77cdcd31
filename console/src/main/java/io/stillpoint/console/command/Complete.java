package io.stillpoint.console.command;

import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.SnapshotSummary;
import io.stillpoint.plugins.BackendBundles;
import java.util.Collection;
import java.util.List;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code server:complete LINE}: what the interactive shell asks for at each Tab. One candidate a
 * line. It is not among the commands that {@code help} lists, since nobody types it.
 */
@Component(service = Complete.class)
@GogoCommand(scope = "server", function = "complete")
public final class Complete {
  private static final Logger LOG = LoggerFactory.getLogger(Complete.class);

  private final Commands commands;

  private final BackendBundles bundles;
  private final Engine engine;

  @Activate
  public Complete(
      @Reference Commands commands, @Reference BackendBundles bundles, @Reference Engine engine) {
    this.commands = commands;
    this.bundles = bundles;
    this.engine = engine;
  }

  public String complete(String... words) {
    String line = words.length == 0 ? "" : words[0];
    return String.join("\n", new Completion(commands.usages(), this::names).of(line));
  }

  /** Completion is a help and no answer: where nothing can be asked, nothing is offered. */
  private Collection<String> names(String kind) {
    try {
      return switch (kind) {
        case Usage.TABLE -> engine.tables().names();
        case Usage.INSTANCE ->
            engine.backends().list().stream().map(BackendSummary::instance).toList();
        case Usage.BACKEND -> bundles.backends();
        case Usage.GROUP -> engine.swaps().groups();
        case Usage.ID ->
            engine.snapshots().list().stream()
                .map(SnapshotSummary::id)
                .map(String::valueOf)
                .toList();
        default -> List.of();
      };
    } catch (RuntimeException e) {
      LOG.debug("nothing to offer for {}", kind, e);
      return List.of();
    }
  }
}
