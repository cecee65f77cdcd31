/**
 * Stands between the engine and the code of backends (RT-6): what a backend throws, answers or does
 * not answer against the contract harms one call, is told with its bundle and cause, and puts an
 * instance that goes on like that into quarantine. docs/operating/plugins.md has the table.
 */
package io.stillpoint.engine.conduct;
