package io.stillpoint.protocol.expression;

import io.stillpoint.protocol.error.ServiceException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A trie of document paths, which projections and updates traverse together with an item.
 *
 * <p>Each leaf holds the index of its path in the original list. No path is a prefix of another (an
 * overlap), and no node is used as both a list and a map (a conflict).
 */
final class PathTree {
  /** The path index of the root node. */
  private static final int NONE = -1;

  private final Map<String, PathTree> attributes = new LinkedHashMap<>();
  private final SortedMap<Integer, PathTree> elements = new TreeMap<>();

  /** Index of the first path through this node. Any other path that ended here would overlap it. */
  private final int firstPath;

  private boolean leaf;

  private PathTree(int firstPath) {
    this.firstPath = firstPath;
  }

  /**
   * Builds the trie in time linear in the total path length; an expression can hold over a thousand
   * paths.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if two paths overlap or conflict
   */
  static PathTree of(List<DocumentPath> paths, Binding binding) {
    PathTree root = new PathTree(NONE);
    ServiceException conflict = null;
    for (int i = 0; i < paths.size(); i++) {
      PathTree node = root;
      for (DocumentPath.Element element : paths.get(i).elements()) {
        if (conflict == null && node.conflictsWith(element)) {
          // Defer the error: DynamoDB reports an overlap in preference to a conflict.
          conflict = pathError("conflict", paths, node.firstPath, i, binding);
        }
        node = node.child(element, i);
        if (node.leaf) {
          throw pathError("overlap", paths, node.firstPath, i, binding);
        }
      }
      if (node.firstPath != i) {
        throw pathError("overlap", paths, node.firstPath, i, binding);
      }
      node.leaf = true;
    }
    if (conflict != null) {
      throw conflict;
    }
    return root;
  }

  private static ServiceException pathError(
      String problem, List<DocumentPath> paths, int earlier, int later, Binding binding) {
    return binding.invalid(
        "Two document paths "
            + problem
            + " with each other; must remove or rewrite one of these paths; path one: "
            + paths.get(earlier)
            + ", path two: "
            + paths.get(later));
  }

  /**
   * Returns whether the element treats this node as a map and an earlier path as a list, or vice
   * versa.
   */
  private boolean conflictsWith(DocumentPath.Element element) {
    return !(element instanceof DocumentPath.Attribute ? elements : attributes).isEmpty();
  }

  private PathTree child(DocumentPath.Element element, int path) {
    return element instanceof DocumentPath.Attribute attribute
        ? attributes.computeIfAbsent(attribute.name(), name -> new PathTree(path))
        : elements.computeIfAbsent(
            ((DocumentPath.Index) element).index(), index -> new PathTree(path));
  }

  /** Returns whether a path ends at this node. */
  boolean isLeaf() {
    return leaf;
  }

  /** Returns the index of the path that ends at this leaf. */
  int pathIndex() {
    return firstPath;
  }

  /** Returns the children of a map node, by attribute name. */
  Map<String, PathTree> attributes() {
    return attributes;
  }

  /** Returns the children of a list node, by ascending index. */
  SortedMap<Integer, PathTree> elements() {
    return elements;
  }
}
