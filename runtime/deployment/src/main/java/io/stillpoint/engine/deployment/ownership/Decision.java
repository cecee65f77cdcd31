package io.stillpoint.engine.deployment.ownership;

import java.util.List;
import java.util.Optional;

/**
 * The answer of {@link OwnershipRules} about one database or store. Admission, changes of settings,
 * health checks and {@code recover} all show this value, and branch only on its code.
 *
 * @param message the cause and the remedy, for operators only: it may name hosts and paths. Empty
 *     if the server may write
 */
public record Decision(Code code, String message) {
  private static final String VERIFYING = "The backend instance '{instance}' is being verified. ";
  private static final String REFUSED = "The backend instance '{instance}' is refused: {place} ";
  private static final String OR_ACCEPT =
      " Correct the instance's settings, or put the right database back. To serve this one anyway, run recover.";
  private static final String LOST_HOME =
      "This server's metadata store is on the instance '{instance}' in {place}, but {detail}. Correct the settings, or restore the database. To abandon the metadata store, start the server with these settings and run recover.";

  /** What the server does. */
  public enum Outcome {
    SERVE,
    /** The server decides by itself, once it knows more. */
    WAIT,
    /** The server keeps to its home until an operator says whether that is a clone. */
    ISOLATE,
    /** An operator must act. */
    REFUSE
  }

  /** What {@code recover} can offer. */
  public enum Choice {
    /** Serve the database as it is. */
    ACCEPT,
    /** Give up the remembered metadata store. */
    ABANDON,
    /** Say whether the home has moved, or is a clone. */
    MOVE_OR_DETACH,
    /** Take the backup store over after a rollback that the servers have seen. */
    ACKNOWLEDGE,
    /** Take the backup store from another copy, which may be running. */
    TAKE_OVER,
    /** Claim a backup store again that was emptied. */
    RECLAIM
  }

  /** Every answer, with its outcome, its message and its choices. */
  public enum Code {
    /** Serve as before. */
    OURS,
    /** Serve, and register one more address of the database. */
    ALIAS,
    /** Serve, and replace the database's addresses. */
    MOVED,
    /** Serve on a new timeline. Writes may be lost. */
    ROLLED_BACK,
    /** Serve on a new timeline. The instance held nothing. */
    REPLACED,
    /** Serve without a stamp: each server has its own database, which can get no table. */
    PRIVATE_DATABASE,
    /** Claim the backup store, and then write to it. */
    STORE_UNCLAIMED,

    DAMAGED_STATE(Outcome.WAIT, "{damage}"),
    UNVERIFIED_HOME(
        Outcome.WAIT,
        "The home instance '{home}' has not been admitted, so {place} must wait. See backend:list."),
    POSSIBLE_CLONE(
        Outcome.ISOLATE,
        "The home may be a clone, so this server leaves {place} alone until deployment/clone is decided. Run recover.",
        Choice.MOVE_OR_DETACH),
    DISOWNED(
        Outcome.REFUSE,
        "The instance '{instance}' belongs to the deployment from which this one was cloned. Give a database of your own another name."),

    WRONG_HOME(Outcome.REFUSE, LOST_HOME, Choice.ABANDON),
    CLONE_LOST_HOME(
        Outcome.REFUSE,
        LOST_HOME
            + " That store may have been a clone of a deployment that is still in use, so the server will stay isolated.",
        Choice.ABANDON),
    FOLDER_OF_CLONE(
        Outcome.REFUSE,
        "This data folder belongs to a clone, detached or not, and would bring the clone's access keys and revocations to the deployment on the instance '{instance}'. Correct the settings, or start the server with a new data folder."),
    TABLES_MISSING(
        Outcome.REFUSE,
        "There are tables on the instance '{instance}' in {place}, but {detail}. Correct the settings, or restore the database. To abandon the tables, start the server with these settings and run recover."),
    OTHER_DEPLOYMENT(
        Outcome.REFUSE,
        "Backend instance '{instance}' belongs to {detail}. Give the instance its own database or, if it is the home instance of other servers, make it this server's home instance too."),
    OUTDATED_SETTINGS(
        Outcome.REFUSE,
        "The instance '{instance}' holds data, but {place} is another database or an outdated copy. To move the data, swap the tables, or stop the servers before you copy it."),

    UNVERIFIABLE(Outcome.WAIT, VERIFYING + "{detail}"),
    NEW_ADDRESS(
        Outcome.WAIT,
        VERIFYING + "Its address is new, so another server must stamp the database first."),
    WATCHING_PEERS(
        Outcome.WAIT,
        VERIFYING + "Its database lacks the last stamp, and other servers may still see it."),
    WATCHING_STRANGERS(
        Outcome.WAIT,
        VERIFYING + "Its database has stamps that this deployment has not registered."),
    PEER_USES_ANOTHER(
        Outcome.REFUSE,
        REFUSED
            + "is not the database that another server has been using (see server:list). Correct the instance's settings on this server. To abandon that database, first stop the servers that use it."),
    PEER_USED_ANOTHER(
        Outcome.REFUSE,
        REFUSED + "is not the database that another server has been using." + OR_ACCEPT,
        Choice.ACCEPT),
    STRANGER_USES_IT(
        Outcome.REFUSE,
        REFUSED
            + "is in use by a running server with another home. That home or this one is a clone, or has been replaced. Stop the servers of the wrong one."),
    STRANGER_USED_IT(
        Outcome.REFUSE,
        REFUSED
            + "was just in use by a server with another home, which may only be restarting. If that deployment is gone for good, run recover.",
        Choice.ACCEPT),
    NONE_OF_ITS_TABLES(
        Outcome.REFUSE, REFUSED + "has none of the instance's tables." + OR_ACCEPT, Choice.ACCEPT),
    ANOTHER_DATABASE(Outcome.REFUSE, REFUSED + "is another database." + OR_ACCEPT, Choice.ACCEPT),
    OUTDATED_COPY(Outcome.REFUSE, REFUSED + "is an outdated copy." + OR_ACCEPT, Choice.ACCEPT),
    ABANDONED_TIMELINE(
        Outcome.REFUSE,
        REFUSED
            + "is on a timeline that was abandoned at {detail}, and lacks the writes since then."
            + OR_ACCEPT,
        Choice.ACCEPT),

    AWAITING_SETTINGS(
        Outcome.WAIT,
        "This server does not have the deployment's backup settings yet; see health:check."),
    STORE_ROLLED_BACK(
        Outcome.WAIT,
        "The backup store has seen a history that the home instance has lost in a rollback. Backups resume within a minute.",
        Choice.ACKNOWLEDGE),
    STORE_AHEAD(
        Outcome.WAIT,
        "The backup store is ahead of the home instance, which was rolled back or is a copy. Unless another copy still writes there, backups resume within a minute.",
        Choice.TAKE_OVER),
    /** Nobody renews the store's token, so the server takes the store over. */
    STORE_ABANDONED(
        Outcome.WAIT,
        "The backup store has seen a history that the home instance has lost in a rollback. Backups are about to resume.",
        Choice.ACKNOWLEDGE),
    STORE_CONTESTED(
        Outcome.REFUSE,
        "Another copy of this deployment has been writing to the backup store, so this one makes no backups or archives. If this one is the copy, give it a store of its own. Otherwise run recover.",
        Choice.TAKE_OVER),
    CLAIM_MISSING(
        Outcome.REFUSE,
        "The backup store {place} is unavailable: this deployment has used it, but its file {detail} is not there. If the store is not mounted, mount it. If it was emptied or replaced, run recover.",
        Choice.RECLAIM),
    STORE_OF_RELATIVE(
        Outcome.REFUSE,
        "The backup store {place} is used by the deployment {detail}. One of the two is a detached copy of the other, or both are of a third, so they have the same table IDs. Give this one a store of its own. If this is already its store and the other is gone for good, restore what you need of the other. Then backup:delete --deployment {detail} deletes its saved keys and settings, and frees the store."),
    STORE_FROM_COPIED_FILE(
        Outcome.REFUSE,
        "This deployment is a detached copy, and a file in etc/ may name the original's backup store. Remove the store from that file, and choose this deployment's own with setting:set backup.store.");

    private final Outcome outcome;
    private final String template;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<Choice> choices;

    Code() {
      this(Outcome.SERVE, "");
    }

    Code(Outcome outcome, String template, Choice... choices) {
      this.outcome = outcome;
      this.template = template;
      this.choices = List.of(choices);
    }

    public Outcome outcome() {
      return outcome;
    }

    /**
     * Returns whether {@code recover} may offer a choice. A backend's objections have their own.
     */
    public boolean offers(Choice choice) {
      return choices.contains(choice);
    }

    /** Returns whether a backup store has seen another history of this deployment. */
    public boolean isFork() {
      return offers(Choice.TAKE_OVER) || offers(Choice.ACKNOWLEDGE);
    }

    /**
     * Fills the message in.
     *
     * @param home the name of the home instance
     * @param damage why the state file cannot be read, or empty
     */
    public Decision about(Subject subject, String home, String damage) {
      return new Decision(
          this,
          template
              .replace("{home}", home)
              .replace("{damage}", damage)
              .replace("{instance}", subject.instance())
              .replace("{place}", subject.place().isEmpty() ? "its database" : subject.place())
              .replace("{detail}", subject.detail()));
    }
  }

  /**
   * The names in a message, which take no part in the decision. Each is empty if it does not apply.
   *
   * @param place the location of the database or store
   * @param detail what the message of the observation's codes needs besides
   */
  public record Subject(String instance, String place, String detail) {}

  /** Returns whether the server may write, after the step that the code names. */
  public boolean serves() {
    return code.outcome() == Outcome.SERVE;
  }

  /** Returns the message unless the server may write, for a caller that only shows it. */
  public Optional<String> problem() {
    return serves() ? Optional.empty() : Optional.of(message);
  }
}
