package io.stillpoint.tck.suite;

import java.lang.annotation.Annotation;
import java.util.List;
import java.util.Optional;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Deselects the contracts that need a feature which {@link BackendFeatures} does not list. JUnit
 * finds this class as a service.
 */
public final class ContractFilter implements PostDiscoveryFilter {
  @Override
  public FilterResult apply(TestDescriptor test) {
    Optional<Needs> needs = onEnclosingClass(test, Needs.class);
    Optional<BackendFeatures> features = onEnclosingClass(test, BackendFeatures.class);
    return FilterResult.includedIf(
        needs.isEmpty()
            || features.isEmpty()
            || List.of(features.get().value()).containsAll(List.of(needs.get().value())));
  }

  private static <A extends Annotation> Optional<A> onEnclosingClass(
      TestDescriptor test, Class<A> type) {
    if (test.getSource().orElse(null) instanceof ClassSource source
        && source.getJavaClass().isAnnotationPresent(type)) {
      return Optional.of(source.getJavaClass().getAnnotation(type));
    }
    return test.getParent().flatMap(parent -> onEnclosingClass(parent, type));
  }
}
