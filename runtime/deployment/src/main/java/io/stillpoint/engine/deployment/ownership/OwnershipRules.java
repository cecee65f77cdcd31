package io.stillpoint.engine.deployment.ownership;

import io.stillpoint.engine.deployment.ownership.Decision.Code;
import io.stillpoint.engine.deployment.ownership.Evidence.Role;
import io.stillpoint.engine.deployment.ownership.Evidence.Standing;
import io.stillpoint.engine.deployment.ownership.Observation.Activity;
import io.stillpoint.engine.deployment.ownership.Observation.Gap;
import java.util.Optional;

/**
 * The one place that decides whether a server may write to a database or a backup store (OPS-17,
 * OPS-23, OPS-25, BKP-12). An empty folder, a missing token or the silence of others never ends the
 * isolation of a possible clone.
 */
public final class OwnershipRules {
  private OwnershipRules() {}

  /** Decides. This is a pure function. */
  public static Code decide(Evidence evidence) {
    return byStanding(evidence.standing(), evidence.role())
        .orElseGet(() -> byObservation(evidence));
  }

  /** A clone has all that identifies its original, so no observation can overrule these. */
  private static Optional<Code> byStanding(Standing standing, Role role) {
    if (role == Role.PRIVATE_STORE) {
      return Optional.empty();
    } else if (standing == Standing.DAMAGED_STATE) {
      return Optional.of(Code.DAMAGED_STATE);
    } else if (role == Role.HOME) {
      return Optional.empty();
    } else if (standing == Standing.POSSIBLE_CLONE) {
      return Optional.of(Code.POSSIBLE_CLONE);
    } else if (standing == Standing.UNVERIFIED_HOME) {
      return Optional.of(Code.UNVERIFIED_HOME);
    }
    return role == Role.DISOWNED ? Optional.of(Code.DISOWNED) : Optional.empty();
  }

  private static Code byObservation(Evidence evidence) {
    Observation seen = evidence.observation();
    boolean possibleClone = evidence.standing() == Standing.POSSIBLE_CLONE;
    return switch (seen) {
      case Observation.Unopened _ -> Code.OURS;
      case Observation.NoDatabase missing ->
          switch (missing.expected()) {
            case NOTHING -> Code.OURS;
            case TABLES -> Code.TABLES_MISSING;
            case METADATA_STORE -> possibleClone ? Code.CLONE_LOST_HOME : Code.WRONG_HOME;
          };
      case Observation.HomeId home -> possibleClone ? forHomeOfPossibleClone(home) : forHome(home);
      case Observation.Membership membership ->
          membership.ours() ? Code.OURS : Code.OTHER_DEPLOYMENT;
      case Observation.Proposed proposed ->
          proposed.holdsData() && !proposed.hasStamp() ? Code.OUTDATED_SETTINGS : Code.OURS;
      case Observation.Unregistered first ->
          unlessStrangers(
              first.strangers(), first.lacksItsTables() ? Code.NONE_OF_ITS_TABLES : Code.OURS);
      case Observation.HasStamp stamped ->
          unlessStrangers(stamped.strangers(), forAddress(stamped.address()));
      case Observation.LacksStamp lacking ->
          // The other database may be the original, on which a choice would start a timeline.
          possibleClone && !lacking.registeredAddress()
              ? Code.FOLDER_OF_CLONE
              : forMissingStamp(lacking);
      case Observation.DefaultStore _ -> Code.AWAITING_SETTINGS;
      case Observation.Store store ->
          evidence.role() == Role.PRIVATE_STORE ? forPrivateStore(store) : forSharedStore(store);
      case Observation.Incomplete _ -> Code.UNVERIFIABLE;
    };
  }

  private static Code forHome(Observation.HomeId home) {
    return switch (home.kinship()) {
      case SAME -> Code.OURS;
      case ORIGINAL -> Code.FOLDER_OF_CLONE;
      case NONE, DETACHED, SUCCESSOR, UNRELATED -> home.bound() ? Code.WRONG_HOME : Code.OURS;
    };
  }

  /** The doubt follows the server to an empty database, and keeps it out of all others. */
  private static Code forHomeOfPossibleClone(Observation.HomeId home) {
    return switch (home.kinship()) {
      case SAME, DETACHED -> Code.OURS;
      case NONE, SUCCESSOR -> home.bound() ? Code.CLONE_LOST_HOME : Code.OURS;
      case ORIGINAL, UNRELATED -> Code.FOLDER_OF_CLONE;
    };
  }

  /** A fresh copy has the registered stamp too, and must not win the race for the next one. */
  private static Code forAddress(Observation.Address address) {
    return switch (address) {
      case REGISTERED -> Code.OURS;
      case ALIAS -> Code.ALIAS;
      case ONLY -> Code.MOVED;
      case UNPROVEN -> Code.NEW_ADDRESS;
      case ORIGINAL -> Code.FOLDER_OF_CLONE;
    };
  }

  private static Code forMissingStamp(Observation.LacksStamp seen) {
    Activity peers = seen.peers();
    boolean unused = peers == Activity.NONE || peers == Activity.ENDED;
    if (!seen.holdsData() && unused) {
      return unlessStrangers(seen.strangers(), Code.REPLACED);
    } else if (!seen.holdsData() && !seen.shared()) {
      return Code.PRIVATE_DATABASE;
    } else if (peers == Activity.UNKNOWN) {
      return Code.WATCHING_PEERS;
    }
    boolean restored = seen.gap() == Gap.NO_STAMP || seen.gap() == Gap.EARLIER_STAMP;
    if (peers == Activity.NONE && restored && seen.registeredAddress()) {
      return unlessStrangers(seen.strangers(), Code.ROLLED_BACK);
    } else if (peers == Activity.ONGOING || seen.peerServes()) {
      return Code.PEER_USES_ANOTHER;
    }
    return unlessStrangers(
        seen.strangers(), peers == Activity.ENDED ? Code.PEER_USED_ANOTHER : forCopy(seen.gap()));
  }

  private static Code forCopy(Gap gap) {
    return switch (gap) {
      case NO_STAMP, ANOTHER_IDENTITY -> Code.ANOTHER_DATABASE;
      case ABANDONED_TIMELINE -> Code.ABANDONED_TIMELINE;
      case EARLIER_STAMP -> Code.OUTDATED_COPY;
    };
  }

  /** Withholds a database, and every choice about it, while another deployment may stamp it. */
  private static Code unlessStrangers(Activity strangers, Code otherwise) {
    return switch (strangers) {
      case NONE -> otherwise;
      case UNKNOWN -> Code.WATCHING_STRANGERS;
      case ONGOING -> Code.STRANGER_USES_IT;
      case ENDED -> Code.STRANGER_USED_IT;
    };
  }

  /** Such a store is copied along with its deployment, and needs no claim. */
  private static Code forPrivateStore(Observation.Store store) {
    return store.token() == Observation.Token.AHEAD ? forFork(store) : Code.OURS;
  }

  private static Code forSharedStore(Observation.Store store) {
    return switch (store.relative()) {
      case PRESENT -> Code.STORE_OF_RELATIVE;
      case POSSIBLE -> Code.STORE_FROM_COPIED_FILE;
      case NONE ->
          switch (store.token()) {
            case CURRENT -> Code.OURS;
            case UNCLAIMED -> Code.STORE_UNCLAIMED;
            case MISSING -> Code.CLAIM_MISSING;
            case AHEAD -> forFork(store);
          };
    };
  }

  /** A rolled-back home and a clone both lack the store's token, but only a clone has a rival. */
  private static Code forFork(Observation.Store store) {
    return switch (store.rival()) {
      case UNKNOWN -> store.newTimeline() ? Code.STORE_ROLLED_BACK : Code.STORE_AHEAD;
      case NONE -> Code.STORE_ABANDONED;
      case ONGOING -> Code.STORE_CONTESTED;
      // After a failover, the rival ran on the former primary.
      case ENDED -> store.newTimeline() ? Code.STORE_ABANDONED : Code.STORE_CONTESTED;
    };
  }
}
