package io.rafty.vertx.service;

import static io.rafty.vertx.service.HiddenValuesTest.assertNames;
import static io.rafty.vertx.service.HiddenValuesTest.refusal;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonView;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.NullSerializer;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Jackson annotations that earlier releases overlooked. Programs written for those releases may contain any of them.
 */
class OverlookedAnnotationsTest {

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @interface Sparse {
  }

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonProperty("full_name")
  @interface FullName {
  }

  @Sparse
  record Harmless(String name) {
  }

  record Renamed(@FullName String name) {
  }

  static final class Misnamed {
    public String name = "";

    @JsonIgnore
    void setTitle(String title) {
      name = title;
    }
  }

  private static <T> void assertOnlyWarns(Class<T> type, String words) {
    HttpForm<T> form = HttpForm.create(type);
    assertEquals("{'name':'ann'}", form.response(form.body("{'name':'ann'}")));
    List<String> warnings = new Replica<>(form.service()).machine.warnings();
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).contains(words), warnings::toString);
  }

  @Test
  void whatHidesNothingOnlyWarns() {
    assertOnlyWarns(Harmless.class, "@JsonInclude on");
    assertOnlyWarns(Renamed.class, "responses call it 'name'");
    assertOnlyWarns(Misnamed.class, "setTitle() hides nothing");
    assertEquals(new Renamed("ann"), HttpForm.create(Renamed.class).body("{'full_name':'ann'}"));
  }

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonIgnore
  @interface Secret {
  }

  static final class Register {
    public String name = "";
    @Secret
    private String hash = "";
    private boolean admin;

    @JsonIgnore
    void setAdmin(boolean admin) {
      this.admin = admin;
    }
  }

  @Test
  void aBundleAndASetterHideAFieldInBothDirections() {
    HttpForm<Register> form = HttpForm.create(Register.class);
    String json = "{'admin':true,'hash':'private','name':'ann'}";
    assertEquals("{'name':'ann'}", form.response(form.accepted(json)));
    assertEquals("{'admin':false,'hash':'','name':'ann'}", form.stored(form.body(json)));
  }

  @Retention(RetentionPolicy.RUNTIME)
  @JsonIgnore
  @interface NoBundle {
  }

  record Canonical(@NoBundle String name) {

    @JsonCreator
    Canonical {
    }
  }

  @Test
  void whatJacksonWouldNotNoticeEitherIsNotReported() {
    HttpForm<Canonical> form = HttpForm.create(Canonical.class);
    assertEquals("{'name':'ann'}", form.response(form.body("{'name':'ann'}")));
    assertEquals(List.of(), form.service().warnings());
  }

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonIgnoreType
  @interface Internal {
  }

  @Internal
  record Key(String bytes) {
  }

  record Keyed(String name, Optional<Key> key) {
  }

  @Test
  void aFieldOfAnIgnoredTypeIsHidden() {
    HttpForm<Keyed> form = HttpForm.create(Keyed.class);
    assertEquals("{'name':'ann'}", form.response(new Keyed("ann", Optional.of(new Key("private")))));
    assertEquals(new Keyed("ann", Optional.empty()), form.body("{'name':'ann','key':{'bytes':'forged'}}"));
  }

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonIgnoreProperties("name")
  @interface Anonymous {
  }

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonAutoDetect(getterVisibility = JsonAutoDetect.Visibility.NONE)
  @interface Opaque {
  }

  record HidesInside(@Anonymous Harmless author) {
  }

  @Opaque
  record Invisible(String name) {
  }

  @Test
  void whatHidesInAWayThatCannotBeReproducedIsRejected() {
    String message = assertThrows(IllegalArgumentException.class, () -> HttpForm.create(Invisible.class)).getMessage();
    assertTrue(message.startsWith("@JsonAutoDetect") && message.contains("put @JsonIgnore on each field"), message);
  }

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonView(Object.class)
  @interface ForAdmins {
  }

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonSerialize(using = NullSerializer.class)
  @interface Blanked {
  }

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = Object.class)
  @interface Filtered {
  }

  record Viewed(@ForAdmins String name) {
  }

  record Serialized(@Blanked String name) {
  }

  record Included(@Filtered String name) {
  }

  @Retention(RetentionPolicy.RUNTIME)
  @JacksonAnnotationsInside
  @JsonProperty("name")
  @interface AsName {
  }

  record Replaced(String name) {
    @AsName
    String initials() {
      return "";
    }
  }

  @Test
  void anIndirectAnnotationThatCouldMaskAValueIsRejected() {
    Map.of(Viewed.class, "@JsonView", Serialized.class, "@JsonSerialize", Included.class, "@JsonInclude",
      Replaced.class, "@JsonProperty").forEach((type, annotation) ->
      assertNames(refusal(() -> HttpForm.create(type)), annotation + " on " + type.getName()));
  }

  @Test
  void aBundleOnAFieldHidesPropertiesOfItsValue() {
    HttpForm<HidesInside> form = HttpForm.create(HidesInside.class);
    assertEquals("{'author':{}}", form.response(form.accepted("{'author':{'name':'ann'}}")));
  }

  /** An application that runs against the shaded library. */
  public static final class Application implements Supplier<List<String>> {

    @JsonInclude(JsonInclude.Include.NON_NULL)
    @JsonIgnoreProperties("token")
    record Account(@JsonProperty("full_name") String name, @JsonIgnore String hash, String token) {
    }

    @Override
    public List<String> get() {
      HttpForm<Account> form = HttpForm.create(Account.class);
      return List.of(form.response(new Account("ann", "private", "private")),
        form.stored(form.body("{'full_name':'ann','hash':'forged','token':'forged'}")),
        form.service().warnings().size() + " warnings");
    }
  }

  /** Rewrites the strings that name Jackson's package in the classes of a service, as the shade plugin does. */
  private static final class Shading extends ClassLoader {

    private Shading() {
      super(OverlookedAnnotationsTest.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null || !name.startsWith(Service.class.getPackageName())) {
        return loaded != null ? loaded : super.loadClass(name, resolve);
      }
      try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
        // the same length keeps the class file valid
        byte[] bytes = new String(file.readAllBytes(), ISO_8859_1).replace("com.fasterxml", "org.relocated")
          .getBytes(ISO_8859_1);
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }

  @Test
  void aShadedLibraryHidesFieldsAndStillStarts() throws ReflectiveOperationException {
    Object application = new Shading().loadClass(Application.class.getName()).getConstructor().newInstance();
    assertEquals(List.of("{'name':'ann'}", "{'name':'ann','hash':'','token':''}", "2 warnings"),
      ((Supplier<?>) application).get());
  }
}
