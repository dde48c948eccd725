package dev.quoin.v2store;

/** All that a {@code .snap} file's JSON says. */
record SavedTree(TreeNode root, EventHistory history, Statistics statistics, long index) {

    /** A tree with nothing but its root directories. */
    static SavedTree empty(long historyBytesMax) {
        TreeNode root = new TreeNode(NodePath.ROOT, true, "", 0, 0);
        for (String path : ReplicatedTree.ROOTS) {
            root.adopt(new TreeNode(path, true, "", 0, 0));
        }
        return new SavedTree(root, new EventHistory(historyBytesMax), new Statistics(), 0);
    }
}
