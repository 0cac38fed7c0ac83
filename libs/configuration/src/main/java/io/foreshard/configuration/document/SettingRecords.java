package io.foreshard.configuration.document;

import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.LogField;
import io.foreshard.configuration.Secret;
import io.foreshard.core.Setting;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the options that records declare with {@link Setting}, and makes such records of their values. A component without that annotation is a section
 * if it is a record, a section per name if it is a map of records, and else the name of the section itself.
 */
public final class SettingRecords {

    private static final String NULLABLE = "OrNull";

    private SettingRecords() {}

    /** This record as an empty section of the file gives it, for tests and tools. All its options need defaults. */
    public static <R extends Record> R defaults(Class<R> type) {
        Map<List<String>, Object> values = new LinkedHashMap<>();
        for (Option option : options(type, List.of())) {
            if (option.defaultText() != null) {
                values.put(option.segments(), option.type().parse(elements(option, option.defaultText())));
            }
        }
        return read(type, List.of(), new Values(values));
    }

    private static final Pattern SEPARATOR = Pattern.compile(",(?![^{]*})");

    /** The text of a list is separated by commas, except for those within braces. */
    static List<String> elements(Option option, String text) {
        return !option.type().list() || option.type().equals(OptionType.FIELDS)
                ? List.of(text)
                : SEPARATOR
                        .splitAsStream(text)
                        .map(String::strip)
                        .filter(element -> !element.isEmpty())
                        .toList();
    }

    /** The options of a record and of its sections, in the order of the components. */
    public static List<Option> options(Class<?> type, List<String> section) {
        List<Option> options = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            List<String> path = new ArrayList<>(pathOf(component, section));
            Type held = component.getGenericType();
            while (isMap(held)) {
                path.add("*");
                held = argument(held, 1);
            }
            Setting setting = component.getAnnotation(Setting.class);
            if (setting != null) {
                options.addAll(options(path, held, setting, isNullable(component)));
            } else if (held instanceof Class<?> record && OptionType.of(record).isEmpty()) {
                List<Option> inner = options(record, path);
                options.addAll(
                        isNullable(component)
                                ? inner.stream().map(Option::asOptional).toList()
                                : inner);
            }
        }
        return options;
    }

    private static List<Option> options(List<String> path, Type held, Setting setting, boolean nullable) {
        String key = path.get(path.size() - 1);
        OptionType type = held == String.class && key.endsWith("File")
                ? OptionType.FILE
                : OptionType.of(held).orElseThrow(() -> new IllegalStateException(path + " has no form in the file"));
        String defaultText = setting.value().equals(Setting.NONE) ? null : setting.value();
        boolean required = defaultText == null && !nullable && !key.equals("*") && !type.equals(OptionType.SECRET);
        Option option = new Option(
                path, type, defaultText, required, setting.range(), setting.effectiveRange(), setting.text());
        return type.equals(OptionType.SECRET) && !key.equals("*") ? List.of(option, fileOf(option)) : List.of(option);
    }

    /** The option that reads a secret from a file instead. */
    private static Option fileOf(Option secret) {
        return new Option(
                fileOf(secret.segments()), OptionType.FILE, null, false, "", "", "File that contains this secret");
    }

    static List<String> fileOf(List<String> secret) {
        int last = secret.size() - 1;
        return append(secret.subList(0, last), secret.get(last) + "File");
    }

    /** The record whose options lie in this section. */
    static <R extends Record> R read(Class<R> type, List<String> section, Values values) {
        RecordComponent[] components = type.getRecordComponents();
        @Nullable Object[] arguments = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            arguments[i] = read(components[i], section, values);
        }
        return construct(type, arguments);
    }

    /** Makes a record of the values of its components, in their order. */
    public static <R extends Record> R construct(Class<R> type, @Nullable Object[] arguments) {
        Class<?>[] types = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        try {
            return type.getDeclaredConstructor(types).newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof IllegalArgumentException refusal) {
                throw refusal;
            }
            throw new IllegalStateException(type + " cannot be made of " + Arrays.toString(arguments), e);
        }
    }

    private static @Nullable Object read(RecordComponent component, List<String> section, Values values) {
        Type held = component.getGenericType();
        List<String> path = pathOf(component, section);
        boolean isOption = component.isAnnotationPresent(Setting.class);
        if (!isOption && OptionType.of(held).isPresent()) {
            return OptionType.of(held).orElseThrow().parse(section.subList(section.size() - 1, section.size()));
        }
        boolean absent = !isOption && isNullable(component) && !isGiven((Class<?>) held, path, values);
        return absent ? null : read(held, path, values);
    }

    private static boolean isGiven(Class<?> type, List<String> section, Values values) {
        return options(type, section).stream()
                .filter(Option::required)
                .allMatch(option -> values.byPath().containsKey(option.segments()));
    }

    private static @Nullable Object read(Type held, List<String> path, Values values) {
        if (isMap(held)) {
            OptionType name = OptionType.of(argument(held, 0)).orElseThrow();
            Map<Object, @Nullable Object> byName = new TreeMap<>();
            for (String given : values.names(path)) {
                byName.put(name.parse(List.of(given)), read(argument(held, 1), append(path, given), values));
            }
            return byName;
        }
        return OptionType.of(held).isPresent()
                ? values.byPath().get(path)
                : read(((Class<?>) held).asSubclass(Record.class), path, values);
    }

    /** Returns the options of a record that have a value, by their paths and as a file would have them. Secrets are left out. */
    public static SortedMap<String, String> texts(Record record) {
        SortedMap<String, String> texts = new TreeMap<>();
        collect(record, record.getClass(), List.of(), texts);
        return texts;
    }

    private static void collect(@Nullable Object value, Type held, List<String> path, Map<String, String> texts) {
        if (value instanceof Map<?, ?> byName) {
            byName.forEach((name, inner) -> collect(inner, argument(held, 1), append(path, name.toString()), texts));
        } else if (value instanceof Record section && OptionType.of(held).isEmpty()) {
            for (RecordComponent component : section.getClass().getRecordComponents()) {
                Type type = component.getGenericType();
                if (component.isAnnotationPresent(Setting.class)
                        || OptionType.of(type).isEmpty()) {
                    collect(valueOf(component, section), type, pathOf(component, path), texts);
                }
            }
        } else if (value != null && !(value instanceof Secret)) {
            texts.put(String.join(".", path), textOf(value));
        }
    }

    /** Returns the field of a list that holds nothing else. It is written without brackets. */
    public static Optional<LogField> soleField(List<?> list) {
        return list.size() == 1 && list.get(0) instanceof LogField field ? Optional.of(field) : Optional.empty();
    }

    private static String textOf(Object value) {
        if (value instanceof List<?> list) {
            return soleField(list).map(LogField::toString).orElseGet(list::toString);
        }
        if (value instanceof Duration duration) {
            return DurationText.format(duration);
        }
        if (value instanceof Double number) {
            return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
        }
        return value instanceof Enum<?> choice ? OptionType.choiceName(choice.name()) : value.toString();
    }

    private static List<String> pathOf(RecordComponent component, List<String> section) {
        Setting setting = component.getAnnotation(Setting.class);
        if (component.isAnnotationPresent(Setting.Inline.class)) {
            return section;
        }
        String key = setting == null || setting.key().isEmpty() ? nameOf(component) : setting.key();
        return append(section, key.split("\\."));
    }

    public static String nameOf(RecordComponent component) {
        return component.getName().replace(NULLABLE, "");
    }

    public static @Nullable Object valueOf(RecordComponent component, Record record) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(component + " cannot be read", e);
        }
    }

    static List<String> append(List<String> path, String... segments) {
        List<String> longer = new ArrayList<>(path);
        longer.addAll(List.of(segments));
        return List.copyOf(longer);
    }

    private static boolean isNullable(RecordComponent component) {
        return component.getName().endsWith(NULLABLE);
    }

    private static boolean isMap(Type type) {
        return type instanceof ParameterizedType map && Map.class.isAssignableFrom((Class<?>) map.getRawType());
    }

    private static Type argument(Type generic, int index) {
        return ((ParameterizedType) generic).getActualTypeArguments()[index];
    }
}
