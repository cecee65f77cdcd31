/** Connects picocli command classes to the Gogo shell and provides help and completion (OPS-1). */
package io.stillpoint.console.command;
