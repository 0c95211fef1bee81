/** Tested solutions of common tasks, to which the manual links. */
package io.rafty.vertx.examples.recipes;
