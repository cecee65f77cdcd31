package io.stillpoint.engine.deployment.ownership;

import static io.stillpoint.engine.deployment.ownership.Decision.Outcome.ISOLATE;
import static io.stillpoint.engine.deployment.ownership.Decision.Outcome.REFUSE;
import static io.stillpoint.engine.deployment.ownership.Decision.Outcome.SERVE;
import static io.stillpoint.engine.deployment.ownership.Decision.Outcome.WAIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.deployment.ownership.Decision.Choice;
import io.stillpoint.engine.deployment.ownership.Decision.Code;
import io.stillpoint.engine.deployment.ownership.Decision.Outcome;
import io.stillpoint.engine.deployment.ownership.Evidence.Role;
import io.stillpoint.engine.deployment.ownership.Evidence.Standing;
import io.stillpoint.engine.deployment.ownership.Observation.Activity;
import io.stillpoint.engine.deployment.ownership.Observation.Address;
import io.stillpoint.engine.deployment.ownership.Observation.Contents;
import io.stillpoint.engine.deployment.ownership.Observation.Gap;
import io.stillpoint.engine.deployment.ownership.Observation.HasStamp;
import io.stillpoint.engine.deployment.ownership.Observation.HomeId;
import io.stillpoint.engine.deployment.ownership.Observation.Kinship;
import io.stillpoint.engine.deployment.ownership.Observation.LacksStamp;
import io.stillpoint.engine.deployment.ownership.Observation.Membership;
import io.stillpoint.engine.deployment.ownership.Observation.NoDatabase;
import io.stillpoint.engine.deployment.ownership.Observation.Proposed;
import io.stillpoint.engine.deployment.ownership.Observation.Relative;
import io.stillpoint.engine.deployment.ownership.Observation.Store;
import io.stillpoint.engine.deployment.ownership.Observation.Token;
import io.stillpoint.engine.deployment.ownership.Observation.Unregistered;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tries every combination of the evidence. The combinations follow from its types, so a new kind of
 * evidence fails here until the table has a row for it.
 */
@Tag("OPS-17")
@Tag("OPS-23")
@Tag("OPS-27")
class OwnershipRulesTest {
  private static final List<Evidence> ALL =
      valuesOf(Evidence.class).stream().map(Evidence.class::cast).toList();

  /** The first row that matches gives the outcome. */
  private record Row(String name, Predicate<Evidence> when, Set<Outcome> allowed) {
    Row(String name, Predicate<Evidence> when, Outcome... allowed) {
      this(name, when, Set.of(allowed));
    }
  }

  private static final List<Row> TABLE =
      List.of(
          new Row("damaged state file", guarded(Standing.DAMAGED_STATE), WAIT),
          new Row("outside a possible clone", outside(Standing.POSSIBLE_CLONE), ISOLATE),
          new Row("outside an unverified home", outside(Standing.UNVERIFIED_HOME), WAIT),
          new Row("left to the original", each -> each.role() == Role.DISOWNED, REFUSE),
          new Row("nothing read yet", seen(Observation.Unopened.class, any -> true), SERVE),
          new Row("unreadable", seen(Observation.Incomplete.class, any -> true), WAIT),
          new Row(
              "new database",
              seen(NoDatabase.class, db -> db.expected() == Contents.NOTHING),
              SERVE),
          new Row("missing database", seen(NoDatabase.class, any -> true), REFUSE),
          new Row("the remembered home", home(Kinship.SAME), SERVE),
          new Row("the original of a detached clone", home(Kinship.ORIGINAL), REFUSE),
          new Row("a possible clone was detached", home(Kinship.DETACHED).and(onClone()), SERVE),
          new Row("another home for a clone", home(Kinship.UNRELATED).and(onClone()), REFUSE),
          new Row("another home", seen(HomeId.class, HomeId::bound), REFUSE),
          new Row("a newcomer's home", seen(HomeId.class, any -> true), SERVE),
          new Row("a member", seen(Membership.class, Membership::ours), SERVE),
          new Row("another deployment's", seen(Membership.class, any -> true), REFUSE),
          new Row(
              "settings lose data",
              seen(Proposed.class, db -> db.holdsData() && !db.hasStamp()),
              REFUSE),
          new Row("settings lose nothing", seen(Proposed.class, any -> true), SERVE),
          new Row(
              "a clone's folder elsewhere",
              lacks(db -> !db.registeredAddress()).and(onClone()),
              REFUSE),
          new Row(
              "each server's own empty database",
              lacks(OwnershipRulesTest::isPrivateAndEmpty),
              SERVE),
          new Row("strangers may stamp it", each -> strangers(each) != Activity.NONE, WAIT, REFUSE),
          new Row(
              "lacks its tables", seen(Unregistered.class, Unregistered::lacksItsTables), REFUSE),
          new Row("first use", seen(Unregistered.class, any -> true), SERVE),
          new Row(
              "may be a fresh copy",
              seen(HasStamp.class, db -> db.address() == Address.UNPROVEN),
              WAIT),
          new Row(
              "the original of a possible clone",
              seen(HasStamp.class, db -> db.address() == Address.ORIGINAL),
              REFUSE),
          new Row("has the stamp", seen(HasStamp.class, any -> true), SERVE),
          new Row("peers may see the stamp", lacks(db -> db.peers() == Activity.UNKNOWN), WAIT),
          new Row("peers see the stamp", lacks(db -> db.peers() == Activity.ONGOING), REFUSE),
          new Row("nothing to lose", lacks(db -> !db.holdsData()), SERVE),
          new Row("peers saw the stamp", lacks(db -> db.peers() == Activity.ENDED), REFUSE),
          new Row("a copy elsewhere", lacks(db -> !db.registeredAddress()), REFUSE),
          new Row(
              "restored in place",
              lacks(db -> db.gap() == Gap.EARLIER_STAMP || db.gap() == Gap.NO_STAMP),
              SERVE),
          new Row("replaced in place", lacks(any -> true), REFUSE),
          new Row("awaits settings", seen(Observation.DefaultStore.class, any -> true), WAIT),
          new Row("a relative's store", shared(store -> store.relative() != Relative.NONE), REFUSE),
          new Row("not mounted", shared(store -> store.token() == Token.MISSING), REFUSE),
          new Row(
              "another history",
              seen(Store.class, store -> store.token() == Token.AHEAD),
              WAIT,
              REFUSE),
          new Row("our store, or a new one", seen(Store.class, any -> true), SERVE));

  @Test
  void everyCombinationHasTheOutcomeOfItsRow() {
    Set<Row> used = new HashSet<>();
    for (Evidence evidence : ALL) {
      Row row =
          TABLE.stream()
              .filter(each -> each.when().test(evidence))
              .findFirst()
              .orElseThrow(() -> new AssertionError("No row for " + evidence));
      Code code = OwnershipRules.decide(evidence);
      assertTrue(
          row.allowed().contains(code.outcome()),
          () -> "[OPS-27/table] %s gives %s for %s".formatted(row.name(), code, evidence));
      used.add(row);
    }
    assertEquals(TABLE.size(), used.size());
  }

  @Test
  void offersNoDatabaseWhileAPeerServesAnother() {
    ALL.stream()
        .filter(lacks(db -> db.peerServes() || db.peers() == Activity.ONGOING))
        .filter(each -> strangers(each) == Activity.NONE)
        .forEach(
            each -> assertFalse(OwnershipRules.decide(each).offers(Choice.ACCEPT), each::toString));
  }

  @Test
  void everyCodeCanOccur() {
    assertEquals(
        EnumSet.allOf(Code.class),
        ALL.stream().map(OwnershipRules::decide).collect(Collectors.toSet()));
  }

  /**
   * What a second deployment finds in a database or store that the first keeps writing to, by how
   * the second came to be. The one case that is missing is a clone that nothing tells from its
   * original, and that arrives while the original is silent; see docs/operating/clones.md.
   */
  static Stream<Named<Predicate<Evidence>>> secondDeployments() {
    Predicate<Evidence> stamped =
        each -> Set.of(Activity.UNKNOWN, Activity.ONGOING).contains(strangers(each));
    return Stream.of(
        Named.of("a clone before its home is verified", outside(Standing.UNVERIFIED_HOME)),
        Named.of("a clone without its state file", guarded(Standing.DAMAGED_STATE)),
        Named.of("an undecided clone, also on a new database", outside(Standing.POSSIBLE_CLONE)),
        Named.of(
            "a clone's folder on the original's home",
            home(Kinship.ORIGINAL)
                .or(
                    seen(
                        HasStamp.class,
                        db -> db.address() == Address.ORIGINAL && db.strangers() == Activity.NONE))
                .or(home(Kinship.UNRELATED).and(onClone()))
                .or(lacks(db -> !db.registeredAddress()).and(onClone()))),
        Named.of("a detached clone's copied instance", each -> each.role() == Role.DISOWNED),
        Named.of("an instance under another name", seen(Membership.class, db -> !db.ours())),
        Named.of("a detached clone's store", shared(store -> store.relative() != Relative.NONE)),
        Named.of(
            "a clone that passes for a move, at a database",
            stamped.and(lacks(db -> !db.shared()).negate())),
        Named.of(
            "a clone that passes for a move, at the store",
            shared(store -> store.token() == Token.AHEAD && store.rival() == Activity.ONGOING)));
  }

  @ParameterizedTest
  @MethodSource("secondDeployments")
  void twoDeploymentsNeverBothWrite(Predicate<Evidence> ofSecond) {
    List<Evidence> cases = ALL.stream().filter(ofSecond).toList();
    assertFalse(cases.isEmpty());
    for (Evidence evidence : cases) {
      Code code = OwnershipRules.decide(evidence);
      // Only take-over can displace a live writer, and it excludes that writer.
      boolean getsIn =
          code.outcome() == SERVE
              || code == Code.STORE_ABANDONED
              || Stream.of(Choice.ACCEPT, Choice.ABANDON, Choice.ACKNOWLEDGE, Choice.RECLAIM)
                  .anyMatch(code::offers);
      assertFalse(getsIn, () -> "[OPS-27/both] " + code + " for " + evidence);
    }
  }

  @Test
  void onlyLongSilenceLetsAServerTakeAStoreOverByItself() {
    for (Evidence evidence : ALL) {
      if (OwnershipRules.decide(evidence) == Code.STORE_ABANDONED) {
        Store store = (Store) evidence.observation();
        assertTrue(
            store.rival() == Activity.NONE
                || (store.rival() == Activity.ENDED && store.newTimeline()),
            evidence::toString);
      }
    }
  }

  @Test
  void everyProblemHasAMessageWithoutPlaceholders() {
    for (Code code : Code.values()) {
      Decision decision = code.about(new Decision.Subject("i", "p", "d"), "home", "damaged");
      assertEquals(decision.serves(), decision.message().isEmpty(), code::name);
      assertFalse(decision.message().contains("{"), decision::message);
    }
  }

  private static boolean isPrivateAndEmpty(LacksStamp db) {
    return !db.shared()
        && !db.holdsData()
        && Set.of(Activity.UNKNOWN, Activity.ONGOING).contains(db.peers());
  }

  private static Activity strangers(Evidence evidence) {
    Observation seen = evidence.observation();
    if (seen instanceof Unregistered first) {
      return first.strangers();
    } else if (seen instanceof HasStamp stamped) {
      return stamped.strangers();
    }
    return seen instanceof LacksStamp lacking ? lacking.strangers() : Activity.NONE;
  }

  private static Predicate<Evidence> onClone() {
    return each -> each.standing() == Standing.POSSIBLE_CLONE;
  }

  private static Predicate<Evidence> guarded(Standing standing) {
    return each -> each.standing() == standing && each.role() != Role.PRIVATE_STORE;
  }

  private static Predicate<Evidence> outside(Standing standing) {
    return guarded(standing).and(each -> each.role() != Role.HOME);
  }

  private static Predicate<Evidence> home(Kinship kinship) {
    return seen(HomeId.class, id -> id.kinship() == kinship);
  }

  private static Predicate<Evidence> lacks(Predicate<LacksStamp> condition) {
    return seen(LacksStamp.class, condition);
  }

  private static Predicate<Evidence> shared(Predicate<Store> condition) {
    return seen(Store.class, condition).and(each -> each.role() != Role.PRIVATE_STORE);
  }

  private static <T> Predicate<Evidence> seen(Class<T> kind, Predicate<T> condition) {
    return each ->
        kind.isInstance(each.observation()) && condition.test(kind.cast(each.observation()));
  }

  /** Returns every value of a flag, an enum, a record or a sealed interface. */
  private static List<Object> valuesOf(Class<?> type) {
    if (type == boolean.class) {
      return List.of(false, true);
    } else if (type.isEnum()) {
      return List.of((Object[]) type.getEnumConstants());
    } else if (type.isSealed()) {
      return Stream.of(type.getPermittedSubclasses())
          .flatMap(sub -> valuesOf(sub).stream())
          .toList();
    }
    assertTrue(type.isRecord(), () -> type + " has too many values to try");
    List<List<Object>> arguments = List.of(List.of());
    for (RecordComponent component : type.getRecordComponents()) {
      List<Object> values = valuesOf(component.getType());
      arguments =
          arguments.stream()
              .flatMap(before -> values.stream().map(value -> append(before, value)))
              .toList();
    }
    return arguments.stream().map(each -> construct(type, each)).toList();
  }

  private static List<Object> append(List<Object> before, Object value) {
    List<Object> all = new ArrayList<>(before);
    all.add(value);
    return all;
  }

  private static Object construct(Class<?> record, List<Object> arguments) {
    try {
      return record.getConstructors()[0].newInstance(arguments.toArray());
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }
}
