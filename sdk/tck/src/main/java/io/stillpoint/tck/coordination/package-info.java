/**
 * Contract tests for {@code io.stillpoint.api.coordination}. They apply only to backends that can
 * hold the metadata store.
 */
package io.stillpoint.tck.coordination;
