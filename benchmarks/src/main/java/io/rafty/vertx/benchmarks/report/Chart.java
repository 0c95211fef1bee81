package io.rafty.vertx.benchmarks.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An SVG image in the folder {@code images} beside a page. */
interface Chart {

  String file();

  String title();

  /** True if there are no measurements for this chart. */
  boolean isEmpty();

  String svg();

  /** Writes the image for a page in that folder. An empty chart deletes its old image instead. */
  default void write(Path folder) throws IOException {
    Path images = folder.resolve("images");
    if (isEmpty()) {
      Files.deleteIfExists(images.resolve(file()));
    } else {
      Files.writeString(Files.createDirectories(images).resolve(file()), svg());
    }
  }

  default String asciidoc() {
    return isEmpty() ? "" : "image::images/" + file() + "[\"" + title() + "\"]\n\n";
  }

  default String markdown() {
    return isEmpty() ? "" : "![" + title() + "](images/" + file() + ")\n\n";
  }
}
