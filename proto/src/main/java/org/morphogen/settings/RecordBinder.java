package org.morphogen.settings;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts the YAML tree of a settings file to a record. Adds each mistake to a list instead of stopping at the first.
 */
final class RecordBinder {
    /** Stands for a value that could not be converted; the reason is in the list of mistakes. */
    enum Mistake {
        REPORTED
    }

    private static final String HIDDEN = "(hidden)";

    private final ValueReader reader;
    private final List<String> mistakes;
    private final List<SettingInForce> inForce = new ArrayList<>();

    RecordBinder(ValueReader reader, List<String> mistakes) {
        this.reader = reader;
        this.mistakes = mistakes;
    }

    /** Returns the values that were found, in the order of the records' components. */
    List<SettingInForce> inForce() {
        return List.copyOf(inForce);
    }

    /**
     * Converts a YAML node to a record; returns {@link Mistake} if that fails. {@code at} is the path of keys that
     * leads to {@code node}, empty or ending in a dot.
     */
    Object bind(JsonNode node, Class<?> type, String at) {
        if (!node.isObject()) {
            return mistake(at, "must hold keys and values");
        }
        RecordComponent[] components = type.getRecordComponents();
        List<String> known =
                Arrays.stream(components).map(RecordComponent::getName).toList();
        node.fieldNames().forEachRemaining(key -> {
            if (!known.contains(key)) {
                mistakes.add(at + key + ": unknown key" + NameSuggestion.suggestion(key, known));
            }
        });
        Object[] values = new Object[components.length];
        boolean complete = true;
        for (int i = 0; i < components.length; i++) {
            values[i] = component(node.get(components[i].getName()), components[i], at);
            complete &= !(values[i] instanceof Mistake);
        }
        return complete ? construct(type, components, values, at) : Mistake.REPORTED;
    }

    private Object component(@Nullable JsonNode node, RecordComponent component, String at) {
        String path = at + component.getName();
        Setting setting = component.getAnnotation(Setting.class);
        if (node != null && !node.isNull()) {
            boolean isPathOrUrl = setting != null && setting.pathOrUrl() && node.isValueNode();
            Object value = isPathOrUrl
                    ? read(path, () -> reader.pathOrUrl(path, node))
                    : present(node, component.getGenericType(), path);
            Object inner = value instanceof Optional<?> some && some.isPresent() ? some.get() : value;
            note(path, node, isPathOrUrl || inner instanceof Path ? inner : asWritten(node, inner), setting, "");
            return value;
        }
        if (component.getType() == Optional.class) {
            return Optional.empty();
        }
        if (setting != null && !setting.byDefault().isEmpty()) {
            JsonNode byDefault = defaultOf(setting);
            note(path, byDefault, setting.byDefault(), setting, "default");
            return value(byDefault, component.getGenericType(), path);
        }
        return component.getType().isRecord() && allDefaulted(component.getType())
                ? bind(JsonNodeFactory.instance.objectNode(), component.getType(), path + ".")
                : mistake(path + ".", "is missing" + (setting == null ? "" : " (" + setting.value() + ")"));
    }

    /** A text that refers to no variable is shown as it is in force, which may be its former reading. */
    private static Object asWritten(JsonNode node, Object value) {
        if (node.isArray()) {
            return node;
        }
        return value instanceof String && !EnvironmentReferences.isIn(node.asText()) ? value : node.asText();
    }

    private void note(String path, JsonNode node, Object shown, @Nullable Setting setting, String source) {
        if (node.isObject()) {
            return;
        }
        String where = EnvironmentReferences.isIn(node.toString()) ? "file and environment" : "file";
        inForce.add(new SettingInForce(
                path,
                setting != null && setting.secret() ? HIDDEN : shown.toString(),
                source.isEmpty() ? where : source));
    }

    private Object present(JsonNode node, Type type, String path) {
        if (raw(type) != Optional.class) {
            return value(node, type, path);
        }
        Object value = value(node, argument(type), path);
        return value instanceof Mistake ? value : Optional.of(value);
    }

    private Object value(JsonNode node, Type type, String path) {
        Class<?> raw = raw(type);
        if (raw == List.class) {
            return list(node, argument(type), path);
        }
        if (raw.isRecord() && !ScalarParser.isScalarRecord(raw)) {
            return bind(node, raw, path + ".");
        }
        if (!node.isValueNode()) {
            return mistake(path + ".", "must be a single value");
        }
        return read(path, () -> reader.read(path, node, raw));
    }

    private Object read(String path, Supplier<Object> value) {
        try {
            return value.get();
        } catch (RuntimeException e) {
            return mistake(path + ".", String.valueOf(e.getMessage()));
        }
    }

    private Object list(JsonNode node, Type element, String path) {
        if (!node.isArray()) {
            return mistake(path + ".", "must be a list");
        }
        List<Object> values = new ArrayList<>();
        boolean complete = true;
        for (int i = 0; i < node.size(); i++) {
            Object value = value(node.get(i), element, path + "[" + i + "]");
            complete &= !(value instanceof Mistake);
            values.add(value);
        }
        return complete ? List.copyOf(values) : Mistake.REPORTED;
    }

    private Object construct(Class<?> type, RecordComponent[] components, Object[] values, String at) {
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(types);
            return constructor.newInstance(values);
        } catch (InvocationTargetException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return mistake(at, String.valueOf(cause.getMessage()));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type + " is not a public settings record", e);
        }
    }

    private Object mistake(String at, String what) {
        String key = at.endsWith(".") ? at.substring(0, at.length() - 1) : at;
        mistakes.add(key.isEmpty() ? what : key + ": " + what);
        return Mistake.REPORTED;
    }

    private static JsonNode defaultOf(Setting setting) {
        return setting.byDefault().equals("[]")
                ? JsonNodeFactory.instance.arrayNode()
                : JsonNodeFactory.instance.textNode(setting.byDefault());
    }

    private static boolean allDefaulted(Class<?> type) {
        return Arrays.stream(type.getRecordComponents()).allMatch(component -> {
            Setting setting = component.getAnnotation(Setting.class);
            return component.getType() == Optional.class
                    || (setting != null && !setting.byDefault().isEmpty())
                    || (setting == null && component.getType().isRecord() && allDefaulted(component.getType()));
        });
    }

    private static Class<?> raw(Type type) {
        return type instanceof ParameterizedType parameterized
                ? (Class<?>) parameterized.getRawType()
                : (Class<?>) type;
    }

    private static Type argument(Type type) {
        return ((ParameterizedType) type).getActualTypeArguments()[0];
    }
}
