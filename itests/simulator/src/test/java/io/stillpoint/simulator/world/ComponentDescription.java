package io.stillpoint.simulator.world;

import io.stillpoint.assembly.BundledFeatures;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * What the engine's bundle declares about one Declarative Services component.
 *
 * @param activation the methods to call after the constructor: those that bind mandatory
 *     references, and then the activate method
 * @param optionalFields the fields for optional references
 */
record ComponentDescription(
    Constructor<?> constructor,
    List<String> services,
    String configurationPid,
    List<Method> activation,
    List<Field> optionalFields,
    Optional<Method> modification,
    Optional<Method> deactivation) {
  /** All components of the bundle, so a new one joins the simulation by itself. */
  static final List<ComponentDescription> ALL = readBundle();

  private static List<ComponentDescription> readBundle() {
    try {
      URL member = BundledFeatures.class.getResource("BundledFeatures.class");
      JarFile bundle = ((JarURLConnection) member.openConnection()).getJarFile();
      List<ComponentDescription> all = new ArrayList<>();
      var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
      for (String file :
          bundle.getManifest().getMainAttributes().getValue("Service-Component").split(",")) {
        all.add(
            parse(parser.parse(bundle.getInputStream(bundle.getEntry(file))).getDocumentElement()));
      }
      return all;
    } catch (Exception e) {
      throw new IllegalStateException("Cannot read the engine's bundle. Is it packaged?", e);
    }
  }

  private static ComponentDescription parse(Element component) throws ReflectiveOperationException {
    Class<?> type =
        Class.forName(children(component, "implementation").get(0).getAttribute("class"));
    List<Method> activation = new ArrayList<>();
    List<Field> optionalFields = new ArrayList<>();
    for (Element reference : children(component, "reference")) {
      if (reference.hasAttribute("field")) {
        optionalFields.add(type.getDeclaredField(reference.getAttribute("field")));
      } else if (!reference.hasAttribute("cardinality")) {
        method(type, reference.getAttribute("bind")).ifPresent(activation::add);
      }
    }
    method(type, component.getAttribute("activate")).ifPresent(activation::add);
    return new ComponentDescription(
        constructor(type, component),
        children(component, "provide").stream()
            .map(each -> each.getAttribute("interface"))
            .toList(),
        component.getAttribute("configuration-pid"),
        activation,
        optionalFields,
        method(type, component.getAttribute("modified")),
        method(type, component.getAttribute("deactivate")));
  }

  private static Constructor<?> constructor(Class<?> type, Element component) {
    int parameters =
        component.hasAttribute("init") ? Integer.parseInt(component.getAttribute("init")) : 0;
    List<Constructor<?>> matching =
        Stream.of(type.getConstructors())
            .filter(each -> each.getParameterCount() == parameters)
            .toList();
    if (matching.size() != 1) {
      throw new IllegalStateException("Cannot choose among the constructors " + matching);
    }
    return matching.get(0);
  }

  private static Optional<Method> method(Class<?> type, String name) {
    return Stream.of(type.getDeclaredMethods())
        .filter(method -> method.getName().equals(name))
        .min(Comparator.comparingInt(Method::getParameterCount));
  }

  private static List<Element> children(Element parent, String tag) {
    NodeList nodes = parent.getElementsByTagName(tag);
    return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i)).toList();
  }
}
