package io.rafty.vertx.examples.conduit;

import io.rafty.vertx.service.Service;

/** The definition of the service. Each command is one transaction, which changes nothing if its handler throws. */
final class Blog {

  static final Service<Db, Void> SERVICE = Service.create("conduit", Db.class)
    .index(Db.BY_USERNAME).index(Db.BY_EMAIL).index(Db.BY_FOLLOWED)
    .index(Db.BY_SLUG).index(Db.BY_AUTHOR).index(Db.BY_TAG).index(Db.BY_FAN).index(Db.BY_COMMENTER)

    .command(Users.Register.class, Users::register)
    .command(Users.UpdateUser.class, Users::update)
    .command(Users.Follow.class, Users::follow)
    .command(Users.DeleteUser.class, Users::delete)
    .query(Users.FindLogin.class, Users::findLogin)
    .query(Users.GetAccount.class, Users::getAccount)
    .query(Users.GetProfile.class, Users::getProfile)

    .command(Articles.Publish.class, Articles::publish)
    .command(Articles.Edit.class, Articles::edit)
    .command(Articles.Favorite.class, Articles::favorite)
    .command(Articles.DeleteArticle.class, Articles::delete)
    .query(Articles.GetArticle.class, Articles::get)

    .query(ArticleLists.Search.class, ArticleLists::search)
    .query(ArticleLists.Feed.class, ArticleLists::feed)
    .query(ArticleLists.Tags.class, ArticleLists::tags)

    .command(Comments.AddComment.class, Comments::add)
    .command(Comments.DeleteComment.class, Comments::delete)
    .query(Comments.GetComments.class, Comments::getAll);

  private Blog() {
  }
}
