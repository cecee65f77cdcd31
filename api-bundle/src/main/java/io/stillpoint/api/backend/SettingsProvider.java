package io.stillpoint.api.backend;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Tells the server which keys a backend's instances have. The server uses them for {@code
 * instance:help} and the web console's form, to refuse other keys in commands, and to hide secrets.
 * Without them, it shows no value from a file, and treats each key as a resource.
 *
 * <p>Name the implementation in {@link BackendProperties#CAPABILITY_SETTINGS}. Like a bundle
 * activator, it must be public and have a public constructor without parameters. It is not a
 * service, because the server also needs it while the bundle is stopped.
 *
 * @since 1.2
 */
@ConsumerType
public interface SettingsProvider {
  /**
   * Returns the keys in the order in which to show them; never null. The server leaves out {@link
   * InstanceConfiguration#NAME}. Called often, on any thread, and must not block. If it throws, the
   * server logs that and continues as if the backend had no provider.
   */
  List<SettingDescription> settings();
}
