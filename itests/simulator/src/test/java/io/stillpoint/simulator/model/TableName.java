package io.stillpoint.simulator.model;

import java.util.List;

/** A table's account and name. */
public record TableName(String account, String name) {
  public static final List<String> ACCOUNTS = List.of("000000000000", "111111111111");

  @Override
  public String toString() {
    return account.equals(ACCOUNTS.get(0)) ? name : account + "/" + name;
  }
}
