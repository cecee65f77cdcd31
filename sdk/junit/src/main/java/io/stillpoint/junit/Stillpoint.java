package io.stillpoint.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Supplies the endpoint of an empty in-memory server, such as {@code http://127.0.0.1:41234}, to a
 * parameter or a non-final field of type {@link java.net.URI} or {@link String}.
 *
 * <pre>
 * &#64;Test
 * void storesOrder(&#64;Stillpoint URI endpoint) { ... }
 * </pre>
 *
 * <p>Instance fields and the parameters of a test and of its {@code BeforeEach} and {@code
 * AfterEach} methods get one server for that test. Static fields and the parameters of {@code
 * BeforeAll} and {@code AfterAll} methods get one for the class. An inherited static field's server
 * is shared by all subclasses, until the last test has run. Tests may run in parallel.
 *
 * <p>The server accepts any credentials and region, and a table is active when CreateTable returns.
 * It is a child process, which the extension resets for the next test, and ends after the last. If
 * it cannot start, the test fails with its output.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER})
@ExtendWith(StillpointExtension.class)
public @interface Stillpoint {
  /**
   * The files and folders of tables and items to load first, as for the server's {@code --seed},
   * relative to the tests' working directory. Empty for none.
   */
  String[] seed() default {};
}
