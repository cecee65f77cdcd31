package io.stillpoint.console.command;

/** Base class of commands that never change anything and are therefore not audited. */
public abstract class ReadOnlyCommand extends ShellCommand {
  @Override
  protected final boolean isReadOnly() {
    return true;
  }
}
