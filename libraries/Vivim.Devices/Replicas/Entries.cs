using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.V1;
using Vivim.Sync.Documents;

namespace Vivim.Devices.Replicas;

/// <summary>The names of the documents (docs/spec/sync.md).</summary>
internal static class Documents
{
    /// <summary>Texts by their names.</summary>
    public const string Drafts = "drafts";

    /// <summary>Sets of items by their names.</summary>
    public const string Lists = "lists";

    /// <summary>Notes by the ids of posts.</summary>
    public const string Bookmarks = "bookmarks";

    /// <summary>Cursors by the names of feeds. They only move on.</summary>
    public const string Reads = "reads";
}

/// <summary>Names an entry of a document.</summary>
/// <param name="Item">The element of a list. Empty in the other documents.</param>
internal sealed record EntryKey(string Document, string Name, string Item = "");

/// <summary>An entry that has a value.</summary>
/// <param name="ChangedMs">When it was written, in milliseconds since 1970.</param>
/// <param name="IsPending">Whether only this device has the value so far.</param>
internal sealed record Entry(EntryKey Key, string Value, long ChangedMs, bool IsPending);

/// <summary>Concurrent writes of one entry that differ, and how every replica decides between them.</summary>
internal sealed record EntryConflict(EntryKey Key, Outcome Outcome);

/// <summary>The limits of a change, which its writer and every reader check.</summary>
internal static class EntryRules
{
    public const int MaxReplaced = 1_000;

    private const int MaxNameBytes = 255;
    private const int MaxItemBytes = 2_000;
    private const int MaxValueBytes = 64 << 10;

    /// <exception cref="MalformedException">The message names the limit.</exception>
    public static void Validate(EntryChange change)
    {
        if (change.Name.Length == 0) throw new MalformedException("the name is empty");
        RequireSize("name", change.Name, MaxNameBytes);
        RequireSize("item", change.Item, MaxItemBytes);
        RequireSize("text", change.Value, MaxValueBytes);
        if (change.Replaces.Count > MaxReplaced || change.Replaces.Any(id => id.Length != Hash256.Size))
        {
            throw new MalformedException($"a change replaces at most {MaxReplaced} ids of {Hash256.Size} bytes");
        }
    }

    private static void RequireSize(string field, string text, int maxBytes)
    {
        var size = Encoding.UTF8.GetByteCount(text);
        if (size > maxBytes) throw new MalformedException($"the {field} has {size} bytes, and may have at most {maxBytes}");
    }
}
