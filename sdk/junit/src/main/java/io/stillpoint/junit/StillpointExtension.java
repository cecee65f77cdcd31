package io.stillpoint.junit;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ModifierSupport;

/** Implements {@link Stillpoint}. JUnit closes each lease with the context that stores it. */
final class StillpointExtension
    implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
  private static final Namespace SERVERS = Namespace.create(StillpointExtension.class);

  @Override
  public void beforeAll(ExtensionContext context) throws IllegalAccessException {
    Class<?> type = context.getRequiredTestClass();
    for (Field field :
        AnnotationSupport.findAnnotatedFields(type, Stillpoint.class, ModifierSupport::isStatic)) {
      // Subclasses that run in parallel must not overwrite or stop each other's endpoint.
      boolean inherited = field.getDeclaringClass() != type;
      inject(field, null, inherited ? context.getRoot() : context);
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IllegalAccessException {
    for (Object test : context.getRequiredTestInstances().getAllInstances()) {
      List<Field> fields =
          AnnotationSupport.findAnnotatedFields(
              test.getClass(), Stillpoint.class, ModifierSupport::isNotStatic);
      for (Field field : fields) {
        inject(field, test, context);
      }
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.isAnnotated(Stillpoint.class);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    if (parameter.getDeclaringExecutable() instanceof Constructor) {
      throw new ExtensionConfigurationException(
          "@Stillpoint does not apply to a constructor's parameter. Annotate a field instead.");
    }
    return endpoint(
        parameter.findAnnotation(Stillpoint.class).orElseThrow(),
        parameter.getParameter().getType(),
        context,
        context.getUniqueId());
  }

  private static void inject(Field field, @Nullable Object test, ExtensionContext context)
      throws IllegalAccessException {
    if (Modifier.isFinal(field.getModifiers())) {
      throw new ExtensionConfigurationException("@Stillpoint cannot set the field " + field + ".");
    }
    Object owner =
        context.getParent().isEmpty() ? field.getDeclaringClass() : context.getUniqueId();
    field.setAccessible(true);
    field.set(
        test, endpoint(field.getAnnotation(Stillpoint.class), field.getType(), context, owner));
  }

  /** Leases the owner's server if needed. A fixed key would find that of an enclosing context. */
  private static Object endpoint(
      Stillpoint annotation, Class<?> type, ExtensionContext context, Object owner) {
    if (type != URI.class && type != String.class) {
      throw new ExtensionConfigurationException(
          "@Stillpoint supplies a URI or a String, not a " + type.getName() + ".");
    }
    List<Path> seed =
        Stream.of(annotation.seed()).filter(path -> !path.isEmpty()).map(Path::of).toList();
    ServerPool pool =
        context
            .getRoot()
            .getStore(SERVERS)
            .getOrComputeIfAbsent(ServerPool.class, _ -> new ServerPool(), ServerPool.class);
    URI endpoint =
        context
            .getStore(SERVERS)
            .getOrComputeIfAbsent(owner, _ -> pool.lease(), ServerPool.Lease.class)
            .endpoint(seed);
    return type == URI.class ? endpoint : endpoint.toString();
  }
}
