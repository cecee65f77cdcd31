/**
 * The operator's service for triggers. It follows the conventions of {@code
 * io.stillpoint.engine.admin}.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
package io.stillpoint.triggers.admin;
