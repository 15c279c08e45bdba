package org.kingcobra.spring;

import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;

/** Each {@link HexForm} as a value and as a map's key, for Jackson 3, which Spring Boot 4 uses. */
final class Jackson3Hex extends SimpleModule {
    Jackson3Hex() {
        super("kingcobra");
        HexForm.ALL.forEach(this::add);
    }

    private <T> void add(HexForm<T> form) {
        addSerializer(form.type(), new ValueSerializer<T>() {
            @Override
            public void serialize(T value, JsonGenerator json, SerializationContext context) {
                json.writeString(form.print(value));
            }
        });
        addKeySerializer(form.type(), new ValueSerializer<T>() {
            @Override
            public void serialize(T value, JsonGenerator json, SerializationContext context) {
                json.writeName(form.print(value));
            }
        });
        addDeserializer(form.type(), new ValueDeserializer<T>() {
            @Override
            public T deserialize(JsonParser json, DeserializationContext context) {
                return parse(form, context.readValue(json, String.class), context);
            }
        });
        addKeyDeserializer(form.type(), new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                return parse(form, key, context);
            }
        });
    }

    private static <T> T parse(HexForm<T> form, String text, DeserializationContext context) {
        try {
            return form.parse(text);
        } catch (IllegalArgumentException e) {
            throw context.weirdStringException(text, form.type(), "expected hexadecimal digits: " + e.getMessage());
        }
    }
}
