package io.stillpoint.engine.admin;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Declares what all servers run (OPS-19). Unless noted, methods block and throw {@link
 * AdminException}. Thread-safe.
 */
@ProviderType
public interface Deployment {
  /**
   * The declarations whose rollouts have completed.
   *
   * @param current by key
   * @param previous by key, what a rollback of each plugin leads to
   */
  record Declarations(
      long revision, Map<String, Declaration> current, Map<String, Declaration> previous) {}

  /**
   * Returns this server's copy, which may be seconds old, or older in an outage. Does not block.
   */
  Declarations lastKnown();

  /**
   * Returns the version of a bundle that no active or halted rollout calls into question, by this
   * server's copy. Empty if the bundle has had no rollout. Does not block.
   */
  Optional<Declaration.Plugin> settledVersion(String bundle);

  /** Returns the digests of the jars that a server may still have to run. Does not block. */
  Set<String> neededJars();

  /** Returns the IDs of the other live servers that serve an instance or are connecting to it. */
  List<String> otherServersUsing(String instance);

  /** Lets this server apply the declarations now, and waits some seconds for that. Never fails. */
  void catchUp();

  /** Reads the declarations in order to change one. Fails if a rollout does not end in seconds. */
  Declarations readForChange();

  /** Like {@link #readForChange}, for a change that takes the place of any rollout of a bundle. */
  Declarations readToSupersede(String bundle);

  /**
   * Applies a declaration on this server, and starts the job that takes it to the others. If any
   * server fails, all return to what they ran before, or the rollout halts.
   *
   * @param basis what the caller has read; the change is refused if that is outdated
   * @param change if it names a jar, this server or the metadata store must have that
   * @return the job's ID
   */
  String rollOut(Declarations basis, Declaration change, DeploymentTarget.Terms terms);

  /**
   * Sets the part of this server that applies declarations, or null once it stops. It needs this
   * service, so a service reference to it would make a cycle. Does not block.
   */
  void setTarget(@Nullable DeploymentTarget target);
}
