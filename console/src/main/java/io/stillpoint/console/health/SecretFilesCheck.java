package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.console.output.Formats;
import io.stillpoint.server.config.ConfigurationProperties;
import io.stillpoint.support.config.SecretReference;
import java.io.File;
import java.io.IOException;
import java.util.Collections;
import java.util.Dictionary;
import java.util.List;
import java.util.stream.Stream;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Warns of a secret file that cannot be read. Open connections outlive a password file, so its loss
 * would otherwise show only when they are replaced.
 */
@Component(property = {"hc.name=secret files", "hc.tags=" + HealthMonitor.LOGGED})
public final class SecretFilesCheck implements HealthCheck {
  private final ConfigurationAdmin admin;

  @Activate
  public SecretFilesCheck(@Reference ConfigurationAdmin admin) {
    this.admin = admin;
  }

  @Override
  public Result execute() {
    ResultLog log = new ResultLog();
    int files = 0;
    for (Configuration configuration : ownedConfigurations()) {
      Dictionary<String, Object> values = configuration.getProperties();
      for (String key : Collections.list(values.keys())) {
        if (values.get(key) instanceof String text && text.matches("(file|env):.+")) {
          for (String reference : referencesIn(text)) {
            files++;
            try {
              var _ = SecretReference.parse(key, reference).resolve();
            } catch (IOException e) {
              log.add(unreadable(key, values, e));
            }
          }
        }
      }
    }
    return log.iterator().hasNext()
        ? new Result(log)
        : new Result(OK, Formats.count(files, "file") + " readable");
  }

  /** Returns the references to files in a value, which is a list unless it names one file. */
  private static List<String> referencesIn(String value) {
    if (value.startsWith("file:") && new File(value.substring("file:".length())).exists()) {
      return List.of(value);
    }
    return Stream.of(value.split(","))
        .map(String::strip)
        .filter(element -> element.matches("file:.+"))
        .toList();
  }

  private List<Configuration> ownedConfigurations() {
    try {
      Configuration[] found = admin.listConfigurations("(" + ConfigurationProperties.OWNER + "=*)");
      return found == null ? List.of() : List.of(found);
    } catch (IOException | InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static ResultLog.Entry unreadable(
      String key, Dictionary<String, Object> values, IOException failure) {
    Object owner = values.get(ConfigurationProperties.OWNER);
    return new ResultLog.Entry(
        WARN,
        "%s in %s: %s. Restore it; new connections and the next start need it."
            .formatted(key, owner, failure.getMessage()));
  }
}
