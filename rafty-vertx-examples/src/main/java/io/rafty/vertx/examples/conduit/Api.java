package io.rafty.vertx.examples.conduit;

import io.rafty.vertx.examples.conduit.Users.Account;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The routes. Each builds a command or query from the token, the path and the body, and wraps its result. */
final class Api {

  private static final long DEFAULT_LIMIT = 20;
  private static final long MAX_LIMIT = 100;

  /** The work of a route, for the id of the user who calls it. */
  private interface Action {

    Future<?> run(RoutingContext http, long user);
  }

  record UserView(String email, String username, Optional<String> bio, Optional<String> image, String token) { }

  private final ServiceNode<Void> blog;
  private final Tokens tokens;
  private final Passwords passwords;

  Api(ServiceNode<Void> blog, Tokens tokens, Passwords passwords) {
    this.blog = blog;
    this.tokens = tokens;
    this.passwords = passwords;
  }

  void mount(Router router) {
    router.route("/api/*").handler(Routes::requireUtf8);
    mountUsers(router);
    mountArticles(router);
    mountComments(router);
  }

  private void mountUsers(Router router) {
    serve(router.post("/api/users"), 201, http -> blog.readBody(http, Forms.SignUpBody.class)
      .compose(body -> signUp(http, body.user())).map(this::withToken));
    serve(router.post("/api/users/login"), 200, http -> blog.readBody(http, Forms.LogInBody.class)
      .compose(body -> logIn(body.user())).map(this::withToken));
    forUser(router.get("/api/user"), 200, (http, user) -> blog.read(new Users.GetAccount(user)).map(this::withToken));
    forUser(router.put("/api/user"), 200, (http, user) -> blog.readBody(http, Forms.UserChangesBody.class)
      .compose(body -> update(http, user, body.user())).map(this::withToken));
    forUser(router.delete("/api/user"), 204, (http, user) -> blog.request(http, new Users.DeleteUser(user)));

    forAnyone(router.get("/api/profiles/:name"), (http, viewer) ->
      blog.read(new Users.GetProfile(viewer, http.pathParam("name"))).map(as("profile")));
    forUser(router.post("/api/profiles/:name/follow"), 200, (http, user) ->
      blog.request(http, new Users.Follow(user, http.pathParam("name"), true)).map(as("profile")));
    forUser(router.delete("/api/profiles/:name/follow"), 200, (http, user) ->
      blog.request(http, new Users.Follow(user, http.pathParam("name"), false)).map(as("profile")));
  }

  private void mountArticles(Router router) {
    serve(router.get("/api/tags"), 200, http -> blog.read(new ArticleLists.Tags()).map(as("tags")));
    forAnyone(router.get("/api/articles"), (http, viewer) -> blog.read(new ArticleLists.Search(viewer,
      parameter(http, "tag"), parameter(http, "author"), parameter(http, "favorited"), paging(http))));
    forUser(router.get("/api/articles/feed"), 200, (http, user) ->
      blog.read(new ArticleLists.Feed(user, paging(http))));
    forAnyone(router.get("/api/articles/:slug"), (http, viewer) ->
      blog.read(new Articles.GetArticle(viewer, slug(http))).map(as("article")));
    forUser(router.post("/api/articles"), 201, (http, user) -> blog.readBody(http, Forms.NewArticleBody.class)
      .compose(body -> blog.request(http, body.article().toCommand(user))).map(as("article")));
    forUser(router.put("/api/articles/:slug"), 200, (http, user) -> blog.readBody(http, Forms.ArticleChangesBody.class)
      .compose(body -> blog.request(http, body.article().toCommand(user, slug(http)))).map(as("article")));
    forUser(router.delete("/api/articles/:slug"), 204, (http, user) ->
      blog.request(http, new Articles.DeleteArticle(user, slug(http))));
    forUser(router.post("/api/articles/:slug/favorite"), 200, (http, user) ->
      blog.request(http, new Articles.Favorite(user, slug(http), true)).map(as("article")));
    forUser(router.delete("/api/articles/:slug/favorite"), 200, (http, user) ->
      blog.request(http, new Articles.Favorite(user, slug(http), false)).map(as("article")));
  }

  private void mountComments(Router router) {
    forAnyone(router.get("/api/articles/:slug/comments"), (http, viewer) ->
      blog.read(new Comments.GetComments(viewer, slug(http))).map(as("comments")));
    forUser(router.post("/api/articles/:slug/comments"), 201, (http, user) ->
      blog.readBody(http, Forms.NewCommentBody.class)
        .compose(body -> blog.request(http, body.comment().toCommand(user, slug(http)))).map(as("comment")));
    forUser(router.delete("/api/articles/:slug/comments/:id"), 204, (http, user) ->
      blog.request(http, new Comments.DeleteComment(user, slug(http), number(http.pathParam("id")))));
  }

  private Future<Account> signUp(RoutingContext http, Forms.SignUp form) {
    // tag::sign-up[]
    IdempotencyKey.scope(http, "sign-up " + form.email());
    return passwords.hash(form.password(), passwords.salt(http, form.email()))
      .compose(hash -> blog.request(http, new Users.Register(form.username(), form.email(), hash)));
    // end::sign-up[]
  }

  private Future<Account> logIn(Forms.LogIn form) {
    return blog.read(new Users.FindLogin(form.email()))
      .compose(login -> passwords.matches(form.password(), login.map(Users.Login::password))
        .map(matches -> login.filter(any -> matches).map(Users.Login::account)
          .orElseThrow(() -> Rejections.unauthorized("credentials", "invalid"))));
  }

  private Future<Account> update(RoutingContext http, long user, Forms.UserChanges form) {
    Optional<String> password = form.newPassword();
    if (password.isEmpty()) {
      return blog.request(http, form.toCommand(user, Optional.empty()));
    }
    return passwords.hash(password.get(), passwords.salt(http, "user " + user))
      .compose(hash -> blog.request(http, form.toCommand(user, Optional.of(hash))));
  }

  /** A route that needs a token. One user's idempotency keys do not affect those of another. */
  private void forUser(Route route, int status, Action action) {
    serve(route, status, http -> {
      long user = caller(http).orElseThrow(() -> Rejections.unauthorized("token", "is missing"));
      IdempotencyKey.scope(http, "user " + user);
      return action.run(http, user);
    });
  }

  /** A route that only reads, and for which a token is optional. */
  private void forAnyone(Route route, Action action) {
    serve(route, 200, http -> action.run(http, caller(http).orElse(Users.NOBODY)));
  }

  private void serve(Route route, int status, Function<RoutingContext, Future<?>> work) {
    route.handler(http -> {
      http.response().setStatusCode(status);
      blog.serve(http, () -> work.apply(http));
    });
  }

  private Optional<Long> caller(RoutingContext http) {
    return Optional.ofNullable(http.request().getHeader(HttpHeaders.AUTHORIZATION))
      .map(header -> tokens.verify(header.replaceFirst("^Token ", "")).orElseThrow(Rejections::invalidToken));
  }

  private Map<String, UserView> withToken(Account account) {
    return Map.of("user",
      new UserView(account.email(), account.username(), account.bio(), account.image(), tokens.issue(account.id())));
  }

  private static <T> Function<T, Map<String, T>> as(String name) {
    return result -> Map.of(name, result);
  }

  private static String slug(RoutingContext http) {
    return http.pathParam("slug");
  }

  private static ArticleLists.Paging paging(RoutingContext http) {
    long offset = parameter(http, "offset").map(Api::number).orElse(0L);
    long limit = parameter(http, "limit").map(Api::number).orElse(DEFAULT_LIMIT);
    return new ArticleLists.Paging(Math.max(0, offset), Math.max(0, Math.min(MAX_LIMIT, limit)));
  }

  private static Optional<String> parameter(RoutingContext http, String name) {
    return http.queryParam(name).stream().findFirst();
  }

  private static long number(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw Rejections.invalid("body", "is invalid");
    }
  }
}
