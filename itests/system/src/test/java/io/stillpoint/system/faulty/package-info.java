/**
 * A backend that injects faults on demand (RT-6), built from proxies around the in-memory example
 * backend. {@link FaultyJar} builds the bundle; the other classes run inside the framework.
 */
package io.stillpoint.system.faulty;
