/** IAM policies and their evaluation. Nothing here reads a clock, a database or the network. */
@Export
@Version("0.1.0")
package io.stillpoint.engine.policy;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
