package io.stillpoint.engine.admin;

import java.util.Set;

/** What an operator may do (OPS-20). The names are stored. */
public enum Permission {
  VIEW("the role viewer"),
  ADMINISTER("the role administrator"),
  /** Also needed to create an access key, and to choose where data goes. */
  READ_ITEMS("the grant --read-items"),
  /** Create and delete tables and change items in the web console, and let keys and roles do so. */
  EDIT_ITEMS("the grant --edit-items, or a server with --dev"),
  INSTALL_CODE("the grant --install-code"),
  /** Name any file or secret of the server. No credential has this permission. */
  SERVER_SHELL("a shell on the server's machine");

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
