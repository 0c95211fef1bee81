package io.rafty.vertx.shared.internal.state;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A persistent sorted set: each change returns a new tree, which shares all but one path with the old tree. A snapshot
 * or a listing can thus keep a consistent view of the state without copying. The tree is weight-balanced (Adams, with
 * the parameters of Hirai and Yamamoto), and each operation takes logarithmic time.
 *
 * <p>A position is given by a predicate that is true for exactly the elements before it.
 */
public final class ImmutableSortedTree<T> implements Iterable<T> {

  private static final int MAX_WEIGHT_RATIO = 3;
  private static final int SINGLE_ROTATION_RATIO = 2;

  private record Node<T>(@Nullable Node<T> left, T element, @Nullable Node<T> right, int size) {
  }

  private final Comparator<T> order;
  private final @Nullable Node<T> root;

  private ImmutableSortedTree(Comparator<T> order, @Nullable Node<T> root) {
    this.order = order;
    this.root = root;
  }

  static <T> ImmutableSortedTree<T> empty(Comparator<T> order) {
    return new ImmutableSortedTree<>(order, null);
  }

  public int size() {
    return size(root);
  }

  private static int size(@Nullable Node<?> node) {
    return node == null ? 0 : node.size;
  }

  /** Adds an element, or replaces the element that compares equal to it. */
  ImmutableSortedTree<T> with(T element) {
    return new ImmutableSortedTree<>(order, with(root, element));
  }

  private Node<T> with(@Nullable Node<T> node, T element) {
    if (node == null) {
      return node(null, element, null);
    }
    int side = order.compare(element, node.element);
    if (side == 0) {
      return new Node<>(node.left, element, node.right, node.size);
    }
    return side < 0 ? balanced(with(node.left, element), node.element, node.right)
      : balanced(node.left, node.element, with(node.right, element));
  }

  /** Removes the element that compares equal to the argument, if any. */
  ImmutableSortedTree<T> without(T element) {
    return new ImmutableSortedTree<>(order, without(root, element));
  }

  private @Nullable Node<T> without(@Nullable Node<T> node, T element) {
    if (node == null) {
      return null;
    }
    int side = order.compare(element, node.element);
    if (side != 0) {
      return side < 0 ? balanced(without(node.left, element), node.element, node.right)
        : balanced(node.left, node.element, without(node.right, element));
    }
    if (node.right == null) {
      return node.left;
    }
    T next = at(node.right, 0);
    return balanced(node.left, next, without(node.right, next));
  }

  private static <T> Node<T> node(@Nullable Node<T> left, T element, @Nullable Node<T> right) {
    return new Node<>(left, element, right, size(left) + 1 + size(right));
  }

  /** Joins two trees that were in balance before one element was added or removed. */
  private static <T> Node<T> balanced(@Nullable Node<T> left, T element, @Nullable Node<T> right) {
    if (right != null && right.size + 1 > MAX_WEIGHT_RATIO * (size(left) + 1)) {
      Node<T> inner = right.left;
      return inner == null || inner.size + 1 < SINGLE_ROTATION_RATIO * (size(right.right) + 1)
        ? node(node(left, element, inner), right.element, right.right)
        : node(node(left, element, inner.left), inner.element, node(inner.right, right.element, right.right));
    }
    if (left != null && left.size + 1 > MAX_WEIGHT_RATIO * (size(right) + 1)) {
      Node<T> inner = left.right;
      return inner == null || inner.size + 1 < SINGLE_ROTATION_RATIO * (size(left.left) + 1)
        ? node(left.left, left.element, node(inner, element, right))
        : node(node(left.left, left.element, inner.left), inner.element, node(inner.right, element, right));
    }
    return node(left, element, right);
  }

  /** The first element at or after a position. */
  Optional<T> first(Predicate<T> before) {
    T found = null;
    Node<T> node = root;
    while (node != null) {
      if (before.test(node.element)) {
        node = node.right;
      } else {
        found = node.element;
        node = node.left;
      }
    }
    return Optional.ofNullable(found);
  }

  /** The number of elements before a position. */
  int count(Predicate<T> before) {
    int count = 0;
    Node<T> node = root;
    while (node != null) {
      if (before.test(node.element)) {
        count += size(node.left) + 1;
        node = node.right;
      } else {
        node = node.left;
      }
    }
    return count;
  }

  /** The element that has {@code index} others before it. */
  T at(int index) {
    return at(root, index);
  }

  private static <T> T at(@Nullable Node<T> node, int index) {
    if (node == null) {
      throw new NoSuchElementException("the tree has too few elements");
    }
    int before = size(node.left);
    if (index == before) {
      return node.element;
    }
    return index < before ? at(node.left, index) : at(node.right, index - before - 1);
  }

  @Override
  public Iterator<T> iterator() {
    return from(element -> false);
  }

  /** Iterates in order, starting at the first element for which {@code before} is false. */
  Iterator<T> from(Predicate<T> before) {
    Deque<Node<T>> path = new ArrayDeque<>();
    descend(root, before, path);
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return !path.isEmpty();
      }

      @Override
      public T next() {
        Node<T> next = path.pop();
        descend(next.right, element -> false, path);
        return next.element;
      }
    };
  }

  private static <T> void descend(@Nullable Node<T> top, Predicate<T> before, Deque<Node<T>> path) {
    Node<T> node = top;
    while (node != null) {
      if (before.test(node.element)) {
        node = node.right;
      } else {
        path.push(node);
        node = node.left;
      }
    }
  }
}
