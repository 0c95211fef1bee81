package io.rafty.vertx.release;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.Parameterizable;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;

/** The compatibility promises that one type of the API makes, as lines of text. */
final class ApiType {

  /** The promise that the type gets no new abstract method. */
  static final String IMPLEMENTED = "applications may implement it";

  /** The promise that the type stays sealed, which an exhaustive {@code switch} relies on. */
  static final String SEALED = "is sealed";

  /** The prefix of the promise that a record keeps its components and their order, which a record pattern relies on. */
  static final String COMPONENTS = "has exactly the components ";

  private static final String ROOT = "io.rafty.vertx.";

  /**
   * Matches the types of internal packages, except {@code Env}, which is a parameter of {@code RaftSharedData.create}.
   */
  private static final Pattern INTERNAL = Pattern.compile(
    "io\\.rafty\\.vertx\\.(?!node\\.Env(?![\\w.]))"
      + "(protocol|node|conditions|session|divergence|entries|folders|guard|server|options|quorum|sim|groups"
      + "|round|eventloop|safecalls|transaction|report|backup|memory|builtin"
      + "|log\\.(files|segments|snapshots|journal)|shared\\.(format|state|access|maps|locks|services|jobs)"
      + "|http\\.(names|dns|wire|exchange|link|events)|tool\\.(terminal|remote|folder|backup|recovery|migration)"
      + "|service\\.(json|state|dump|loop)|cluster\\.provider|(\\w+\\.)*internal)\\.");

  /** For this type, only the name is promised, and not the members. */
  private static final String ENV = ROOT + "node.Env";

  /** Interfaces that applications only call, so that they may get new abstract methods. */
  private static final Set<String> ONLY_CALLED = Set.of("Backup", "RaftNode", "ReplicatedMachine", "spi.RaftEndpoint",
    "shared.Candidacy", "shared.Election", "shared.FencedLock", "shared.RaftMap", "shared.RaftSemaphore",
    "shared.Registration", "shared.ServiceRegistry", "shared.Watch");

  /**
   * Matches what a listing leaves out: type annotations, which only some versions of the compiler show, and the prefix
   * {@code java.lang}.
   */
  private static final Pattern NOISE = Pattern.compile("@[\\w.]+ |\\bjava\\.lang\\.(?=(@[\\w.]+ )*[A-Z])");

  private final List<String> promises = new ArrayList<>();

  /**
   * Lines that this type satisfies but does not list: weaker forms of its promises, and members that it inherits from
   * the JDK or Vert.x.
   */
  private final Set<String> implied = new HashSet<>();

  /** The promises that name a constant of an enum, or a subtype of a sealed type. */
  private final List<String> cases = new ArrayList<>();

  ApiType(Elements elements, Types types, String artifact, TypeElement type) {
    boolean inner = type.getNestingKind().isNested() && !has(type, Modifier.STATIC);
    promises.add("in " + artifact);
    promises.add("is " + access(type) + (inner ? "inner " : "") + kind(type) + plain(typeParameters(type)));
    if (type.toString().equals(ENV)) {
      return;
    }
    boolean extensible = isExtensible(type);
    boolean implemented = extensible && !ONLY_CALLED.contains(type.toString().replace(ROOT, ""));
    if (implemented) {
      promises.add(IMPLEMENTED);
    }
    if (!has(type, Modifier.ABSTRACT) && type.getKind() == ElementKind.CLASS) {
      promises.add("is concrete");
    }
    if (type.getKind() == ElementKind.RECORD) {
      promises.add(COMPONENTS + components(type));
    }
    Set<String> sorted = new TreeSet<>();
    supertypes(types, type.asType()).forEach(supertype -> sorted.add("extends " + plain(supertype.toString())));
    for (Element member : elements.getAllMembers(type)) {
      if (isVisible(member) && !(member instanceof TypeElement) && member.getKind() != ElementKind.ENUM_CONSTANT) {
        boolean required = implemented && has(member, Modifier.ABSTRACT);
        describe(elements, member, extensible, required || isOurs(member) ? sorted : implied);
      }
    }
    addConstants(type);
    if (isSealed(type)) {
      promises.add(SEALED);
      subtypes(types, type).map(subtype -> "permits " + subtype).sorted().distinct().forEach(cases::add);
    }
    promises.addAll(cases);
    sorted.stream().filter(promise -> !INTERNAL.matcher(promise).find()).forEach(promises::add);
  }

  static boolean isApi(TypeElement type) {
    return isVisible(type) && !INTERNAL.matcher(type.toString()).find();
  }

  List<String> promises() {
    return List.copyOf(promises);
  }

  List<String> cases() {
    return List.copyOf(cases);
  }

  boolean keeps(String promise) {
    return promises.contains(promise) || implied.contains(promise);
  }

  private static String components(TypeElement type) {
    return plain(type.getRecordComponents().stream().map(each -> each.asType() + " " + each.getSimpleName())
      .collect(Collectors.joining(", ", "(", ")")));
  }

  /** Adds the constants of an enum with their ordinals, since ordinals are sent over the network and stored on disk. */
  private void addConstants(TypeElement type) {
    List<? extends Element> constants = type.getEnclosedElements().stream()
      .filter(member -> member.getKind() == ElementKind.ENUM_CONSTANT).toList();
    for (int ordinal = 0; ordinal < constants.size(); ordinal++) {
      cases.add("constant " + constants.get(ordinal) + " at " + ordinal);
    }
  }

  /**
   * True if the type is sealed. An enum whose constants have bodies does not count, although the compiler marks it as
   * sealed.
   */
  private static boolean isSealed(TypeElement type) {
    return has(type, Modifier.SEALED) && type.getKind() != ElementKind.ENUM;
  }

  /**
   * Returns the permitted subtypes recursively, including hidden subtypes, since a {@code switch} must cover them all.
   */
  private static Stream<TypeElement> subtypes(Types types, TypeElement type) {
    return type.getPermittedSubclasses().stream().map(each -> (TypeElement) types.asElement(each))
      .flatMap(each -> Stream.concat(Stream.of(each), isSealed(each) ? subtypes(types, each) : Stream.empty()));
  }

  private void describe(Elements elements, Element member, boolean extensible, Set<String> into) {
    String start = access(member) + (has(member, Modifier.STATIC) ? "static " : "");
    if (member instanceof VariableElement field) {
      Object value = field.getConstantValue();
      into.add(start + (has(field, Modifier.FINAL) ? "final " : "") + plain(field.asType() + " " + field)
        + (value == null ? "" : " = " + elements.getConstantExpression(value)));
      return;
    }
    String signature = signature((ExecutableElement) member);
    if (has(member, Modifier.ABSTRACT)) {
      into.add(start + "abstract " + signature);
    } else if (extensible && has(member, Modifier.FINAL)) {
      into.add(start + "final " + signature);
    } else {
      into.add(start + signature);
      implied.add(start + "abstract " + signature);
      implied.add(start + "final " + signature);
    }
  }

  private static String signature(ExecutableElement method) {
    String name = method.getKind() == ElementKind.CONSTRUCTOR ? "new"
      : method.getReturnType() + " " + method.getSimpleName();
    String parameters = method.getParameters().stream().map(each -> each.asType().toString().replace("...", "[]"))
      .collect(Collectors.joining(", "));
    String thrown = method.getThrownTypes().stream().map(Object::toString).sorted().collect(Collectors.joining(", "));
    return plain((typeParameters(method) + " " + name).strip()
      + "(" + (method.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters) + ")"
      + (thrown.isEmpty() ? "" : " throws " + thrown));
  }

  private static String typeParameters(Parameterizable generic) {
    return generic.getTypeParameters().isEmpty() ? "" : generic.getTypeParameters().stream()
      .map(each -> each.getSimpleName() + each.getBounds().stream().map(Object::toString)
        .collect(Collectors.joining(" & ", " extends ", "")).replaceFirst(" extends java\\.lang\\.Object$", ""))
      .collect(Collectors.joining(", ", "<", ">"));
  }

  /** Returns all supertypes that a program can name, except {@code Object}, {@code Record} and {@code Enum}. */
  private static Stream<TypeMirror> supertypes(Types types, TypeMirror type) {
    return types.directSupertypes(type).stream()
      .filter(each -> !each.toString().matches("java\\.lang\\.(Object|Record|Enum<.*)"))
      .flatMap(each -> Stream.concat(Stream.<TypeMirror>of(each).filter(one -> isVisible(types.asElement(one))),
        supertypes(types, each)));
  }

  private static boolean isExtensible(TypeElement type) {
    return !has(type, Modifier.FINAL) && !has(type, Modifier.SEALED) && (type.getKind().isInterface()
      || ElementFilter.constructorsIn(type.getEnclosedElements()).stream().anyMatch(ApiType::isVisible));
  }

  /** False for members of the JDK and of Vert.x, and for the methods that every object has. */
  private static boolean isOurs(Element member) {
    return member.getEnclosingElement().toString().startsWith(ROOT)
      && !member.toString().matches("toString\\(\\)|hashCode\\(\\)|equals\\(java\\.lang\\.Object\\)");
  }

  private static String kind(TypeElement type) {
    return switch (type.getKind()) {
      case ANNOTATION_TYPE -> "annotation";
      case ENUM -> "enum";
      case INTERFACE -> "interface";
      case RECORD -> "record";
      default -> "class";
    };
  }

  private static String access(Element element) {
    return has(element, Modifier.PUBLIC) ? "public " : "protected ";
  }

  private static boolean isVisible(Element element) {
    return has(element, Modifier.PUBLIC) || has(element, Modifier.PROTECTED);
  }

  private static boolean has(Element element, Modifier modifier) {
    return element.getModifiers().contains(modifier);
  }

  private static String plain(String text) {
    return NOISE.matcher(text).replaceAll("");
  }
}
