/** Process helpers and stub bundles for the launcher's tests. */
package io.stillpoint.launcher.testing;
