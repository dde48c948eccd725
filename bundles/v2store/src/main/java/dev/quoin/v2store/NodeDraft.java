package dev.quoin.v2store;

import com.google.gson.stream.JsonReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A node while its JSON is read, when it is not yet known whether it is a directory. */
final class NodeDraft {

    private final @Nullable NodeDraft parent;
    private @Nullable List<TreeNode> children;
    private boolean inChildren;
    private @Nullable String path;
    private long createdIndex;
    private long modifiedIndex;
    private long expirationNanos;
    private String value = "";

    private NodeDraft(@Nullable NodeDraft parent) {
        this.parent = parent;
    }

    /** Reads a tree of any depth. Only the nodes that have begun and not ended are drafts. */
    static TreeNode read(JsonReader json) throws IOException {
        json.beginObject();
        NodeDraft current = new NodeDraft(null);
        while (true) {
            boolean more = json.hasNext();
            if (more && current.inChildren) {
                // The name is the end of the path, which follows.
                var unused = json.nextName();
                json.beginObject();
                current = new NodeDraft(current);
            } else if (more) {
                current.field(json);
            } else if (current.inChildren) {
                json.endObject();
                current.inChildren = false;
            } else {
                json.endObject();
                TreeNode node = current.build();
                if (current.parent == null) {
                    return node;
                }
                current = current.parent;
                Objects.requireNonNull(current.children).add(node);
            }
        }
    }

    private void field(JsonReader json) throws IOException {
        switch (json.nextName()) {
            case "Path" -> path = json.nextString();
            case "CreatedIndex" -> createdIndex = TreeDecoder.number(json);
            case "ModifiedIndex" -> modifiedIndex = TreeDecoder.number(json);
            case "ExpireTime" -> expirationNanos = Rfc3339.parse(json.nextString());
            case "Value" -> value = json.nextString();
            case "Children" -> {
                if (!TreeDecoder.skipNull(json)) {
                    json.beginObject();
                    children = new ArrayList<>();
                    inChildren = true;
                }
            }
            default -> json.skipValue();
        }
    }

    private TreeNode build() throws IOException {
        if (path == null) {
            throw new IOException("v2 tree has a node without a path");
        }
        TreeNode node = new TreeNode(path, children != null, value, createdIndex, expirationNanos);
        node.modifiedIndex = modifiedIndex;
        if (children != null) {
            children.forEach(node::adopt);
        }
        return node;
    }
}
