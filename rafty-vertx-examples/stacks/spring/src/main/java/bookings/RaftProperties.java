package bookings;

import io.rafty.vertx.RaftOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Reads the properties below {@code rafty} with the library's own parser. Binding them to the setters of
 * {@link RaftOptions} would reject units such as {@code 5s}, and would ignore a misspelled name by default.
 */
final class RaftProperties {

  private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("rafty");
  /** The variables that Kubernetes sets for each Service, such as {@code RAFTY_PORT} for a Service named rafty. */
  private static final Pattern SERVICE_LINK =
    Pattern.compile("\\w*_(SERVICE_(HOST|PORT\\w*)=.*|PORT_\\d+_\\w+=.*|PORT=(tcp|udp|sctp)://.*)");

  private final Binder binder;

  private RaftProperties(Binder binder) {
    this.binder = binder;
  }

  /** Throws an exception if a property is unknown, or has an invalid value. */
  static RaftOptions read(ConfigurableEnvironment environment) {
    Iterable<ConfigurationPropertySource> sources = ConfigurationPropertySources.from(
      environment.getPropertySources().stream().<PropertySource<?>>map(RaftProperties::withoutServiceLinks).toList());
    RaftProperties properties =
      new RaftProperties(new Binder(sources, new PropertySourcesPlaceholdersResolver(environment)));
    // the defaults give the name and type of each option. The memory budget has no default
    JsonObject defaults = new RaftOptions().toJson().put("memoryBudget", 0);
    JsonObject given = new JsonObject();
    for (ConfigurationPropertySource source : sources) {
      if (source instanceof IterableConfigurationPropertySource names) {
        names.stream().filter(PREFIX::isAncestorOf).forEach(name -> properties.copy(name, 1, defaults, given));
      }
    }
    return new RaftOptions(given).validate();
  }

  private static PropertySource<?> withoutServiceLinks(PropertySource<?> source) {
    if (!(source instanceof SystemEnvironmentPropertySource variables)) {
      return source;
    }
    Map<String, Object> others = new HashMap<>(variables.getSource());
    others.entrySet().removeIf(each -> SERVICE_LINK.matcher(each.getKey() + "=" + each.getValue()).matches());
    return new SystemEnvironmentPropertySource(source.getName(), others);
  }

  /** Copies a property into the options that the element at {@code depth} of its name belongs to. */
  private void copy(ConfigurationPropertyName name, int depth, JsonObject defaults, JsonObject given) {
    String option = defaults.fieldNames().stream()
      .filter(name.getElement(depth, ConfigurationPropertyName.Form.UNIFORM)::equalsIgnoreCase).findAny()
      .orElseThrow(() -> unknown(name, defaults));
    Object standard = defaults.getValue(option);
    boolean isLast = depth == name.getNumberOfElements() - 1;
    if (standard instanceof JsonObject nested && !isLast) {
      given.put(option, given.getJsonObject(option, new JsonObject()));
      copy(name, depth + 1, nested, given.getJsonObject(option));
    } else if (standard instanceof JsonArray && (isLast || name.isNumericIndex(depth + 1))) {
      List<String> list = binder.bind(name.chop(depth + 1), Bindable.listOf(String.class)).orElse(List.of());
      given.put(option, new JsonArray(list));
    } else if (isLast) {
      given.put(option, value(name, standard));
    } else {
      throw unknown(name, defaults);
    }
  }

  private Object value(ConfigurationPropertyName name, Object standard) {
    if (standard instanceof Boolean) {
      return binder.bind(name, Bindable.of(Boolean.class)).orElse(null);
    }
    String text = binder.bind(name, Bindable.of(String.class)).orElse("");
    return standard instanceof Number && text.matches("-?\\d+(\\.\\d+)?") ? new BigDecimal(text) : text;
  }

  private static IllegalArgumentException unknown(ConfigurationPropertyName name, JsonObject defaults) {
    return new IllegalArgumentException("unknown property '" + name + "': correct or remove it. An environment"
      + " variable has no underscore within a name, as in RAFTY_NODEID. Known at that level: "
      + String.join(", ", defaults.fieldNames()));
  }
}
