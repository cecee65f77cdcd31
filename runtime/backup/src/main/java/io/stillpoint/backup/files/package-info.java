/** Writes and reads the files of backups, exports and imports. See docs/internals/backups.md. */
package io.stillpoint.backup.files;
