/** Judges a plugin's new version by how its calls end. */
package io.stillpoint.plugins.probation;
