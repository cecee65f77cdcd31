package io.stillpoint.engine.admin;

import java.util.Set;

/** What an operator may do (OPS-20). The names are stored. */
public enum Permission {
  VIEW("the role viewer"),
  ADMINISTER("the role administrator"),
  /** Also needed to create a read-only access key, or a trigger. */
  READ_ITEMS("the grant --read-items"),
  /**
   * Change items and tables in the web console or shell, let keys and roles do so, and choose the
   * databases and stores that hold them.
   */
  EDIT_ITEMS("the grant --edit-items of operator:create"),
  INSTALL_CODE("the grant --install-code"),
  /** Name any file or secret of the server. No credential has this permission. */
  SERVER_SHELL("a shell on the server's machine"),
  /**
   * Swap or restore tables to existing instances. Never stored: it comes with {@link #EDIT_ITEMS},
   * and with a session from {@code console:token}.
   */
  MOVE_TABLES("the grant --edit-items of operator:create"),
  /**
   * Use the grants for items in shell commands. Never stored: a remote command has it unless the
   * item explorer is off.
   */
  ITEM_COMMANDS("itemExplorer=true in etc/io.stillpoint.admin.cfg");

  /** What it takes to decide who may read and write items through the API. */
  public static final Set<Permission> ITEM_ACCESS = Set.of(READ_ITEMS, EDIT_ITEMS);

  private final String source;

  Permission(String source) {
    this.source = source;
  }

  /** Says what gives the permission, in words that complete "This needs ...". */
  public String source() {
    return source;
  }
}
