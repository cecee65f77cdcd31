package io.stillpoint.engine.admin;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Makes one server run the {@link Declaration}s. The plugins bundle provides this service. Methods
 * may block, and throw {@link AdminException}. Thread-safe.
 */
@ConsumerType
public interface DeploymentTarget {
  /** Why a declaration is applied. The names are stored. */
  enum Occasion {
    /** An operator's change. It must prove to work, and a plugin stays on probation. */
    CHANGE,
    /** A return to a plugin's previous version. */
    ROLLBACK,
    /**
     * A declared version has failed its probation. Such a rollout begins by reverting or halting.
     */
    WITHDRAWAL,
    /** The deployment has decided already, so a database that is down is no reason to refuse. */
    CATCH_UP
  }

  /**
   * How to apply a declaration.
   *
   * @param discard whether in-memory instances may lose their tables
   * @param schemaUpgrade whether a plugin may have a higher schema version
   */
  record Terms(Occasion occasion, boolean discard, boolean schemaUpgrade) {
    /** Allows a schema upgrade only in catching up, where an operator has agreed to it before. */
    public Terms(Occasion occasion, boolean discard) {
      this(occasion, discard, occasion == Occasion.CATCH_UP);
    }
  }

  /**
   * Returns what this server runs under the key of a declaration, so that it can be applied again.
   */
  Declaration capture(Declaration subject);

  /** Returns the jars that this server keeps. Does not block. */
  LocalJars jars();

  /**
   * Applies a declaration. A plugin stays after a restart. Its jar must be among the {@link #jars}.
   * Idempotent.
   */
  void apply(Declaration declaration, Terms terms);

  /**
   * Returns the declarations of instances and settings that this server has applied. After a start,
   * those are the ones in {@link Deployment#lastKnown}. Does not block.
   */
  List<Declaration> configured();

  /**
   * Lets a starting server become ready, because it has tried to catch up. Idempotent.
   *
   * @param beforeReady runs once the instances have opened, even if the start has finished before
   */
  void finishStart(Runnable beforeReady);

  /**
   * Returns whether a declaration is the last that this server has applied under its key, and was
   * applied completely. A plugin that the server has since rolled back by itself still counts.
   */
  boolean hasApplied(Declaration declaration);

  /** Returns how an applied declaration stands. Any but a plugin is settled. */
  PluginStanding standing(Declaration applied);

  /** Returns the instances whose backend still runs after a failed probation. Does not block. */
  Set<String> failingInstances();

  /** Returns a digest of each setting in effect that should be the same on all servers, by key. */
  Map<String, String> settingDigests();
}
