/** Loads seed data through ordinary imports, and resets a development server (DEV-1). */
package io.stillpoint.backup.seed;
