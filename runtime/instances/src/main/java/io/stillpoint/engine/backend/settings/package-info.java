/**
 * Server-wide settings from {@code etc/stillpoint.cfg}: home instance, table placement and region
 * (OPS-5).
 */
package io.stillpoint.engine.backend.settings;
