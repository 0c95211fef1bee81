/**
 * What a data folder needs of the operating system, and the checks of its name and contents. The subpackages have the
 * formats of its files.
 */
package io.rafty.vertx.internal.storage;
