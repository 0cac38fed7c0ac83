package io.foreshard.console;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.console.Route.Kind;
import io.foreshard.console.Route.Parameter;
import io.foreshard.runtime.Build;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the OpenAPI 3.1 document from the routes and the records that they return, so that it cannot differ from the API. */
final class OpenApi {

    private static final Map<Class<?>, String> SCALARS = Map.of(
            String.class, "string",
            boolean.class, "boolean",
            Boolean.class, "boolean",
            int.class, "integer",
            Integer.class, "integer",
            long.class, "integer",
            Long.class, "integer",
            double.class, "number",
            Double.class, "number");

    private final ObjectNode schemas = object();

    private OpenApi() {}

    static ObjectNode of(List<Route> routes) {
        return new OpenApi().document(routes);
    }

    private ObjectNode document(List<Route> routes) {
        ObjectNode document = object().put("openapi", "3.1.0");
        document.putObject("info")
                .put("title", "Foreshard")
                .put("version", Build.CURRENT.version())
                .put("description", "What operators can ask and do. Later releases may add fields and enum values.");
        // The address is relative to this document, so that it also holds below the path of a proxy.
        document.putArray("servers").addObject().put("url", ".");
        ArrayNode security = document.putArray("security");
        security.addObject().putArray("token");
        security.addObject(); // no token is needed while none is configured
        ObjectNode paths = document.putObject("paths");
        for (Route route : routes) {
            String method = route.kind().method().toLowerCase(Locale.ROOT);
            paths.putObject(Route.PREFIX + route.name()).set(method, operation(route));
        }
        ObjectNode components = document.putObject("components");
        components
                .putObject("securitySchemes")
                .putObject("token")
                .put("type", "http")
                .put("scheme", "bearer");
        components.set("schemas", schemas);
        return document;
    }

    private ObjectNode operation(Route route) {
        ObjectNode operation = object().put("operationId", route.name()).put("summary", route.summary());
        if (route.kind() == Kind.ACTION) {
            operation.set("requestBody", json(body(route.parameters())).put("required", true));
        } else {
            ArrayNode parameters = operation.putArray("parameters");
            route.parameters().forEach(parameter -> parameters.add(inQuery(parameter)));
        }
        ObjectNode responses = operation.putObject("responses");
        ObjectNode answer = schema(route.answer());
        responses.set("200", json(route.answersList() ? array(answer) : answer).put("description", "The answer"));
        failure(responses, "400", "A parameter is wrong");
        failure(responses, "401", "The token is missing or unknown");
        failure(responses, "403", "The user may not do this, or another web page has sent the request");
        failure(responses, "409", "The state of the deployment does not allow it");
        failure(responses, "503", "A server did not answer, or too many requests are waiting");
        return operation;
    }

    private void failure(ObjectNode responses, String status, String description) {
        responses.set(status, json(schema(Api.Failure.class)).put("description", description));
    }

    private static ObjectNode inQuery(Parameter parameter) {
        return object().put("name", parameter.name())
                .put("in", "query")
                .put("required", parameter.required())
                .put("description", parameter.description())
                .set("schema", type("string"));
    }

    private static ObjectNode body(List<Parameter> parameters) {
        ObjectNode body = type("object").put("additionalProperties", false);
        ObjectNode properties = body.putObject("properties");
        ArrayNode required = body.putArray("required");
        for (Parameter parameter : parameters) {
            properties.set(parameter.name(), type("string").put("description", parameter.description()));
            if (parameter.required()) {
                required.add(parameter.name());
            }
        }
        return body;
    }

    private ObjectNode schema(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return Map.class.isAssignableFrom((Class<?>) generic.getRawType())
                    ? type("object").set("additionalProperties", schema(arguments[1]))
                    : array(schema(arguments[0]));
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            return reference(plain);
        }
        if (plain.isEnum()) {
            ObjectNode choice = type("string");
            ArrayNode values = choice.putArray("enum");
            List.of(plain.getEnumConstants()).forEach(value -> values.add(((Enum<?>) value).name()));
            return choice;
        }
        if (plain == Instant.class) {
            return type("string").put("format", "date-time");
        }
        String scalar = SCALARS.get(plain);
        if (scalar == null) {
            throw new IllegalStateException(plain + " has no schema; add one to " + OpenApi.class.getName());
        }
        return type(scalar);
    }

    private ObjectNode reference(Class<?> record) {
        Class<?> outer = record.getEnclosingClass();
        String name = (outer == null ? "" : outer.getSimpleName()) + record.getSimpleName();
        if (!schemas.has(name)) {
            ObjectNode schema = schemas.putObject(name).put("type", "object");
            ObjectNode properties = schema.putObject("properties");
            ArrayNode required = schema.putArray("required");
            for (RecordComponent component : record.getRecordComponents()) {
                ObjectNode value = schema(component.getGenericType());
                boolean nullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
                properties.set(component.getName(), nullable ? orNull(value) : value);
                required.add(component.getName());
            }
        }
        return object().put("$ref", "#/components/schemas/" + name);
    }

    private static ObjectNode orNull(ObjectNode schema) {
        ObjectNode either = object();
        either.putArray("oneOf").add(schema).add(type("null"));
        return either;
    }

    private static ObjectNode json(ObjectNode schema) {
        ObjectNode holder = object();
        holder.putObject("content").putObject("application/json").set("schema", schema);
        return holder;
    }

    private static ObjectNode array(ObjectNode element) {
        return type("array").set("items", element);
    }

    private static ObjectNode type(String name) {
        return object().put("type", name);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
