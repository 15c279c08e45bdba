package org.kingcobra.spring;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.StdConverter;
import java.io.IOException;

/** Each {@link HexForm} as a value and as a map's key, for Jackson 2, which Spring Boot 3.5 uses. */
final class Jackson2Hex extends SimpleModule {
    Jackson2Hex() {
        super("kingcobra");
        HexForm.ALL.forEach(this::add);
    }

    private <T> void add(HexForm<T> form) {
        StdConverter<Object, String> hex = new StdConverter<>() {
            @Override
            public String convert(Object value) {
                return form.print(form.type().cast(value));
            }
        };
        JavaType text = TypeFactory.defaultInstance().constructType(String.class);
        addSerializer(form.type(), new StdDelegatingSerializer(hex, text, ToStringSerializer.instance));
        addKeySerializer(
                form.type(), new StdDelegatingSerializer(hex, text, new StdKeySerializers.StringKeySerializer()));
        addDeserializer(form.type(), new JsonDeserializer<T>() {
            @Override
            public T deserialize(JsonParser json, DeserializationContext context) throws IOException {
                return parse(form, context.readValue(json, String.class), context);
            }
        });
        addKeyDeserializer(form.type(), new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                return parse(form, key, context);
            }
        });
    }

    private static <T> T parse(HexForm<T> form, String text, DeserializationContext context) throws IOException {
        try {
            return form.parse(text);
        } catch (IllegalArgumentException e) {
            throw context.weirdStringException(text, form.type(), "expected hexadecimal digits: " + e.getMessage());
        }
    }
}
