/**
 * Reads and verifies backend jars before they are installed (RT-2, RT-7, RT-8). The launcher loads
 * this package from its class path before the framework starts, so it may depend only on the JDK
 * and the OSGi core API.
 */
package io.stillpoint.plugins.jar;
