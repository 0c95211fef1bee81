/** The table of a class of options, and the limits that no option changes; for all modules. Not for applications. */
package io.rafty.vertx.internal.options;
