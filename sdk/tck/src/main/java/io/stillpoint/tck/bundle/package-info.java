/** Tests a packaged backend bundle in a real OSGi framework. */
package io.stillpoint.tck.bundle;
