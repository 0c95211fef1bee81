package io.rafty.vertx.examples.conduit;

import io.rafty.vertx.examples.conduit.Db.Comment;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Moment;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Step;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands and queries for the comments of an article. */
final class Comments {

  record AddComment(long user, String slug, String body) implements Command<View> { }

  record DeleteComment(long user, String slug, long id) implements Command<Void> { }

  record GetComments(long viewer, String slug) implements Query<List<View>> { }

  record View(long id, Instant createdAt, Instant updatedAt, String body, Users.Profile author) { }

  private Comments() {
  }

  static View add(Db db, AddComment add, Step<Void> step) {
    Comment comment = new Comment(step.newId(), Users.loggedIn(db, add.user).id(), add.body, Instant.now());
    Articles.withSlug(db, add.slug).comments().put(comment.id(), comment);
    return view(db, add.user, comment);
  }

  static @Nullable Void delete(Db db, DeleteComment delete, Step<Void> step) {
    Map<Long, Comment> comments = Articles.withSlug(db, delete.slug).comments();
    Comment comment = comments.get(delete.id);
    if (comment == null) {
      throw Rejections.notFound("comment");
    } else if (comment.author() != delete.user) {
      throw Rejections.forbidden("comment");
    }
    comments.remove(delete.id);
    return null;
  }

  static List<View> getAll(Db db, GetComments get, Moment now) {
    return Articles.withSlug(db, get.slug).comments().values().stream()
      .map(comment -> view(db, get.viewer, comment)).toList();
  }

  private static View view(Db db, long viewer, Comment comment) {
    return new View(comment.id(), comment.createdAt(), comment.createdAt(), comment.body(),
      Users.profile(db, viewer, comment.author()));
  }
}
