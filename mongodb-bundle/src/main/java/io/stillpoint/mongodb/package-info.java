/**
 * The MongoDB backend. This package holds its configuration, its OSGi component and the instance
 * that wires the services together. docs/decisions/mongodb-layout.md explains the design.
 */
package io.stillpoint.mongodb;
