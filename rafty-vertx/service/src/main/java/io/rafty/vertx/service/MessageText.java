package io.rafty.vertx.service;

import io.rafty.vertx.Printable;

/** Prepares the names and keys of an application for use in a message. */
final class MessageText {

  private static final int MAX_SHOWN_CHARS = 200;

  private MessageText() {
  }

  /** Returns the beginning of the text, in a form that is safe to print. */
  static String shown(String text) {
    return Printable.prefix(text, MAX_SHOWN_CHARS);
  }
}
