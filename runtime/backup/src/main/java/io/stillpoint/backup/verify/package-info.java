/** Checks a serving table against its derived entries. See docs/internals/verification.md. */
package io.stillpoint.backup.verify;
