/**
 * The engine's administration API. The engine registers each interface as an OSGi service, which
 * the shell commands call. Record components are never null unless documented otherwise, and their
 * names are the keys of the shell's {@code --json} output.
 */
@Export
@Version("0.1.0")
package io.stillpoint.engine.admin;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
