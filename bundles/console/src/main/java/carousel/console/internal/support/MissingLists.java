package carousel.console.internal.support;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a list that is missing from a record as empty, because a node of an earlier release does not send the lists
 * that were added since. An object without any member stays incomplete.
 */
final class MissingLists implements TypeAdapterFactory {
    @Override
    public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
        if (!type.getRawType().isRecord()) {
            return null;
        }
        List<String> lists = Stream.of(type.getRawType().getRecordComponents())
                .filter(component -> component.getType() == List.class)
                .map(RecordComponent::getName)
                .toList();
        TypeAdapter<T> records = gson.getDelegateAdapter(this, type);
        TypeAdapter<JsonElement> trees = gson.getAdapter(JsonElement.class);
        return lists.isEmpty()
                ? null
                : new TypeAdapter<>() {
                    @Override
                    public void write(JsonWriter out, T value) throws IOException {
                        records.write(out, value);
                    }

                    @Override
                    public T read(JsonReader in) throws IOException {
                        JsonElement tree = trees.read(in);
                        if (tree instanceof JsonObject object && !object.isEmpty()) {
                            lists.forEach(name -> object.asMap().putIfAbsent(name, new JsonArray()));
                        }
                        return records.fromJsonTree(tree);
                    }
                };
    }
}
