package io.rafty.vertx.service.internal.dump;

import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.Printable;
import io.rafty.vertx.service.internal.dump.Members.Member;
import io.rafty.vertx.service.internal.dump.StoredType.Layout;
import io.rafty.vertx.service.internal.dump.StoredType.Unknown;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Follows a path into a stored state, and splits what it finds there into lines. */
final class StateWalker {

  private static final int MAX_SUGGESTED_FIELDS = 30;
  private static final int MAX_EXAMPLE_CHARS = 1000;

  private final JsonParser in;
  private final JsonLines lines;

  StateWalker(JsonParser in, JsonLines lines) {
    this.in = in;
    this.lines = lines;
  }

  /**
   * Writes the part of a value that a path selects. The parser must be at the first token of the value.
   *
   * @param depth the number of segments that lead to the value
   */
  void dump(StoredType start, StatePath written, int depth) throws IOException {
    StatePath path = written;
    Member found = new Member("", null, start);
    boolean inCollection = depth > 0;
    for (int at = depth; at < path.segments().size(); at++) {
      StoredType outer = found.type();
      inCollection |= outer != null && outer.layoutAt(in.currentToken()) != Layout.OBJECT;
      StoredType type = withoutCells(outer);
      Layout layout = type == null ? Layout.SCALAR : type.layoutAt(in.currentToken());
      if (layout == Layout.EMBEDDED_JSON) {
        dumpEmbedded(path, at);
        return;
      } else if (type == null || layout == Layout.SCALAR) {
        throw notFound(path, at, "has no parts: end the path there");
      } else if (layout == Layout.UNKNOWN_COLLECTION) {
        throw new DumpException(DumpException.Kind.NOT_FOUND, "the snapshot has no schema for the collection '"
          + path.prefix(at) + "', so a path cannot select its entries: end the path there");
      }
      inCollection |= type == Unknown.PLAIN && at > 0;
      KeyMatcher wanted = matcher(type, layout, path.segments().subList(at, path.segments().size()));
      found = find(type, layout, wanted, path.prefix(at));
      // an entry is always printed with the same path, however its key was written
      path = path.replace(at, wanted.segments(), found.segment());
    }
    write(found, path, inCollection);
  }

  private void dumpEmbedded(StatePath path, int depth) throws IOException {
    try (JsonParser embedded = ValueConverter.JSON.createParser(in.getText())) {
      embedded.nextToken();
      new StateWalker(embedded, lines).dump(Unknown.PLAIN, path, depth);
    }
  }

  /**
   * If the value is a cell, moves the parser to the cell's content. Returns the type of the value at the new position.
   */
  private @Nullable StoredType withoutCells(@Nullable StoredType outer) throws IOException {
    StoredType type = outer;
    while (type != null && type.layoutAt(in.currentToken()) == Layout.CELL) {
      in.nextToken();
      in.nextToken();
      type = type.element();
    }
    return type;
  }

  private static KeyMatcher matcher(StoredType type, Layout layout, List<String> segments) {
    return layout == Layout.MAP || layout == Layout.SET || layout == Layout.ARRAY ? KeyMatcher.of(type.key(), segments)
      : KeyMatcher.exact(segments.get(0));
  }

  private Member find(StoredType type, Layout layout, KeyMatcher wanted, StatePath parent) throws IOException {
    Members members = new Members(in, type, layout == Layout.ARRAY && KeyMatcher.isComposite(wanted.text()));
    List<String> others = new ArrayList<>();
    for (Member member = members.next(); member != null; member = members.next()) {
      if (wanted.matches(member)) {
        return member;
      } else if (others.isEmpty() || (layout == Layout.OBJECT && others.size() <= MAX_SUGGESTED_FIELDS)) {
        others.add(member.segment());
      }
      in.skipChildren();
    }
    throw notFound(parent, parent.segments().size(),
      "has no '" + wanted.text() + "': " + advice(layout, parent, others));
  }

  private static String advice(Layout layout, StatePath parent, List<String> existing) {
    if (existing.isEmpty()) {
      return "it is empty";
    } else if (layout == Layout.OBJECT && existing.size() <= MAX_SUGGESTED_FIELDS) {
      return "choose from " + String.join(", ", existing);
    }
    return "the path of its first entry is '"
      + Printable.prefix(parent.child(existing.get(0)).toString(), MAX_EXAMPLE_CHARS) + "'";
  }

  private static DumpException notFound(StatePath path, int depth, String fault) {
    return new DumpException(DumpException.Kind.NOT_FOUND,
      (depth == 0 ? "the state" : "'" + path.prefix(depth) + "'") + " " + fault);
  }

  /** Writes a line for each member of a collection, and for each field of a record that is not in a collection. */
  private void write(Member target, StatePath path, boolean inCollection) throws IOException {
    StoredType type = target.type();
    Layout layout = type == null ? Layout.SCALAR : type.layoutAt(in.currentToken());
    if (type == null || layout == Layout.SCALAR || layout == Layout.EMBEDDED_JSON
      || layout == Layout.UNKNOWN_COLLECTION || (layout == Layout.OBJECT && inCollection)) {
      writeLine(target, path);
      return;
    }
    Members members = new Members(in, type);
    for (Member member = members.next(); member != null; member = members.next()) {
      if (layout == Layout.CELL) {
        write(new Member(target.segment(), target.key(), member.type()), path, true);
      } else if (layout == Layout.OBJECT && (type != Unknown.PLAIN || path.segments().isEmpty())) {
        write(member, path.child(member.segment()), false);
      } else {
        // in plain JSON, an object below the root is probably a map
        writeLine(member, path.child(member.segment()));
      }
    }
  }

  private void writeLine(Member member, StatePath path) throws IOException {
    StoredType type = member.type();
    if (type == null) {
      lines.write(path, Objects.requireNonNull(member.key()));
    } else {
      lines.write(path, member.key(), in, type);
    }
  }
}
