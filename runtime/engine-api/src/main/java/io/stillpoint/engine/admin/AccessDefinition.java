package io.stillpoint.engine.admin;

/** A role or an issuer, as an operator has declared it. Immutable, and without secrets. */
public sealed interface AccessDefinition permits RoleDefinition, IssuerDefinition {
  /** Returns the kind, account and name, which no two definitions of a deployment share. */
  String subject();

  /** Returns the whole definition for people. Different definitions give different texts. */
  String details();
}
