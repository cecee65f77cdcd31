/**
 * The services that manage backend bundles: {@link io.stillpoint.plugins.Plugins} changes them, and
 * {@link io.stillpoint.plugins.BackendBundles} describes them.
 */
@Export
@Version("0.1.0")
package io.stillpoint.plugins;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
