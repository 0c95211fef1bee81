package io.rafty.vertx.examples.conduit;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.rafty.vertx.examples.conduit.Db.PasswordHash;
import java.util.List;
import java.util.Optional;

/**
 * The bodies of requests. None of them has a field for the user, who comes from the token alone. An {@code
 * Optional<Optional<T>>} is empty if the field is missing, and contains an empty {@code Optional} if it is null.
 */
final class Forms {

  private static final int MIN_PASSWORD_LENGTH = 8;

  /**
   * A request body. Unknown fields are ignored, because front ends send back whole objects, including fields that
   * cannot be changed.
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  interface Form { }

  record SignUpBody(SignUp user) implements Form { }

  record LogInBody(LogIn user) implements Form { }

  record UserChangesBody(UserChanges user) implements Form { }

  record NewArticleBody(NewArticle article) implements Form { }

  record ArticleChangesBody(ArticleChanges article) implements Form { }

  record NewCommentBody(NewComment comment) implements Form { }

  record SignUp(String username, String email, String password) implements Form {

    SignUp {
      requireText("username", username);
      requireText("email", email);
      requireText("password", password);
    }
  }

  record LogIn(String email, String password) implements Form {

    LogIn {
      requireText("email", email);
      requireText("password", password);
    }
  }

  record UserChanges(Optional<Optional<String>> username, Optional<Optional<String>> email,
                     Optional<Optional<String>> password, Optional<Optional<String>> bio,
                     Optional<Optional<String>> image) implements Form {

    Optional<String> newPassword() {
      Optional<String> changed = changedText("password", password);
      if (changed.isPresent() && changed.get().length() < MIN_PASSWORD_LENGTH) {
        throw Rejections.invalid("password", "is too short");
      }
      return changed;
    }

    Users.UpdateUser toCommand(long user, Optional<PasswordHash> hash) {
      return new Users.UpdateUser(user, changedText("username", username), changedText("email", email), hash,
        clearedIfBlank(bio), clearedIfBlank(image));
    }
  }

  record NewArticle(String title, String description, String body, Optional<Optional<List<String>>> tagList)
    implements Form {

    Articles.Publish toCommand(long user) {
      return new Articles.Publish(user, requireText("title", title), requireText("description", description),
        requireText("body", body), changedTags(tagList).orElse(List.of()));
    }
  }

  record ArticleChanges(Optional<Optional<String>> title, Optional<Optional<String>> description,
                        Optional<Optional<String>> body, Optional<Optional<List<String>>> tagList) implements Form {

    Articles.Edit toCommand(long user, String slug) {
      return new Articles.Edit(user, slug, changedText("title", title), changedText("description", description),
        changedText("body", body), changedTags(tagList));
    }
  }

  record NewComment(String body) implements Form {

    Comments.AddComment toCommand(long user, String slug) {
      return new Comments.AddComment(user, slug, requireText("body", body));
    }
  }

  private Forms() {
  }

  private static String requireText(String field, String text) {
    if (text.isBlank()) {
      throw Rejections.invalid(field, "can't be blank");
    }
    return text;
  }

  private static Optional<String> changedText(String field, Optional<Optional<String>> change) {
    return change.map(text -> requireText(field, text.orElse("")));
  }

  private static Optional<List<String>> changedTags(Optional<Optional<List<String>>> change) {
    return change.map(tags -> tags.orElseThrow(() -> Rejections.invalid("tagList", "can't be null")));
  }

  @SuppressWarnings("OptionalMapToOptional") // the nesting tells a missing field from null
  private static Optional<Optional<String>> clearedIfBlank(Optional<Optional<String>> change) {
    return change.map(text -> text.filter(given -> !given.isBlank()));
  }
}
