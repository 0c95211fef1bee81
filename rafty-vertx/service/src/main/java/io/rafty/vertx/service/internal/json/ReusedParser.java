package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads small documents with one Jackson parser for each thread, because a new parser costs more than the parsing. The
 * parser sees the documents as a sequence of values in one stream. It is discarded after a failure, or if it does not
 * stop exactly at the end of a document.
 */
public final class ReusedParser {
  /** A document must fit into the buffer of the parser, which has 4,000 characters. */
  private static final int MAX_DOCUMENT_BYTES = 3_900;
  /** A parser is replaced after this much input, because it caches field names, which include the keys of maps. */
  private static final int MAX_CHARS_PER_PARSER = 256 << 10;

  private final JsonFactory factory;
  private final FastThreadLocal<@Nullable Stream> idle = new FastThreadLocal<>();

  /** Creates parsers with the limits of that factory. */
  public ReusedParser(JsonFactory template) {
    this.factory = template.rebuild().enable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
      .disable(JsonFactory.Feature.INTERN_FIELD_NAMES).disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
      .build();
  }

  /** True if the document is small, and in UTF-8. */
  public static boolean accepts(byte[] document) {
    return document.length <= MAX_DOCUMENT_BYTES && Json.isPlainUtf8(document);
  }

  /**
   * Reads a whole document, for which {@link #accepts} must be true. The position in an {@code IOException} is wrong,
   * because the parser also counts the earlier documents.
   */
  public @Nullable Object read(byte[] document, Json.Reading reading) throws IOException {
    Stream stream = idle.get();
    // remove the parser from the thread's cache while it is in use, because an application's constructor or codec may
    // read another document meanwhile
    idle.set(null);
    stream = stream == null ? new Stream(factory) : stream;
    stream.next = new String(document, StandardCharsets.UTF_8);
    Object value = reading.from(stream.parser);
    if (!stream.isAtEndOfDocument()) {
      Json.requireEnd(stream.parser);
    } else if (stream.totalChars < MAX_CHARS_PER_PARSER) {
      idle.set(stream);
    }
    return value;
  }

  /**
   * Feeds its parser one document at a time. A space follows each document, so that the parser can see the end of a
   * number.
   */
  private static final class Stream extends Reader {
    private final JsonParser parser;
    private @Nullable String next;
    private long totalChars;

    private Stream(JsonFactory factory) throws IOException {
      this.parser = factory.createParser(this);
    }

    private boolean isAtEndOfDocument() throws IOException {
      // peeking would close the parser at the end of the input, so the position is compared instead
      return next == null && parser.getParsingContext().inRoot() && !parser.isClosed()
        && parser.currentLocation().getCharOffset() >= totalChars - 1;
    }

    @Override
    public int read(char[] buffer, int offset, int room) {
      String document = next;
      if (document == null) {
        return -1;
      }
      Objects.checkIndex(document.length(), room);
      document.getChars(0, document.length(), buffer, offset);
      buffer[offset + document.length()] = ' ';
      next = null;
      totalChars += document.length() + 1;
      return document.length() + 1;
    }

    @Override
    public void close() {
      next = null;
    }
  }
}
