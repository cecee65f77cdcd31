/**
 * The operator's services for backups, verification and disaster recovery. They follow the
 * conventions of {@code io.stillpoint.engine.admin}.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
package io.stillpoint.backup.admin;
