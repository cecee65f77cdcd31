package io.stillpoint.engine.rollouts;

import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.deployment.signed.DeploymentRecord;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Offers this server's copies of the declared jars that other servers could not fetch. */
@Component
public final class JarFindings implements FindingSource {
  private final DeploymentStore store;
  private final JarRepository jars;

  @Activate
  public JarFindings(@Reference JarRepository jars, @Reference DeploymentStore store) {
    this.store = store;
    this.jars = jars;
  }

  @Override
  public Finding.Area area() {
    return Finding.Area.DECLARATIONS;
  }

  @Override
  public List<Finding> findings() {
    store.refresh();
    DeploymentRecord record = store.known().content();
    List<Declaration> completed = new ArrayList<>(record.declared().values());
    completed.addAll(record.previous().values());
    return JarRepository.digests(completed).stream()
        .sorted()
        .filter(jars::canRepair)
        .map(this::findingOf)
        .toList();
  }

  private Finding findingOf(String digest) {
    return new Finding(
        "jar/" + digest,
        "A plugin's jar is missing or altered in the metadata store.",
        List.of(
            new Remedy(
                "publish",
                "Stores this server's copy, so that other servers can install the plugin again.",
                Remedy.Kind.ROUTINE,
                () -> jars.publish(digest))));
  }
}
