using System.Text.Json;
using Vivim.Protocol;
using Vivim.Protocol.Keys;

namespace Vivim.Social.Tables;

/// <summary>The views that a transaction makes stale.</summary>
/// <param name="Posts">By their cursors' numbers.</param>
/// <param name="Labelers">Whose labels have changed, by their numbers in the table of names.</param>
internal sealed record StaleViews(List<long> Posts, List<Did> Profiles, List<long> Labelers);

/// <summary>Collects what a transaction changes of the views in <see cref="ViewCache"/>. Every write to their tables must mark.</summary>
internal sealed class ViewChanges
{
    /// <summary>With more marks, as in a rebuild, emptying the cache is cheaper.</summary>
    private const int MaxMarks = 5_000;

    private readonly HashSet<long> texts = [];
    private readonly HashSet<long> posts = [];
    private readonly HashSet<long> labelers = [];
    private bool isAll;

    public bool IsEmpty => !isAll && texts.Count + posts.Count + labelers.Count == 0;

    /// <summary>Marks a post or a profile, by the key of its text. A post's parent and quoted post count it, so they change.</summary>
    public void MarkText(long key) => Mark(texts, key);

    /// <summary>Marks a post alone, by its number in the table of names.</summary>
    public void MarkPost(long row) => Mark(posts, row);

    /// <summary>Marks all views that heed a labeler. A label on a person changes the counts of the posts they answered.</summary>
    public void MarkLabeler(long row) => Mark(labelers, row);

    public void MarkAll() => isAll = true;

    /// <summary>Looks up the marked views, inside the transaction. Null stands for all.</summary>
    public StaleViews? Resolve(FeedConnection feeds)
    {
        if (isAll) return null;
        var keys = JsonSerializer.Serialize(texts);
        var related = feeds.Query(
            """
            WITH marked AS (SELECT parent, quote FROM post WHERE cursor IN (SELECT value FROM json_each($0)))
            SELECT cursor FROM post
            WHERE id IN (SELECT parent FROM marked UNION SELECT quote FROM marked UNION SELECT value FROM json_each($1))
            """,
            row => row.GetInt64(0),
            keys,
            JsonSerializer.Serialize(posts));
        var persons = feeds.Query(
            "SELECT hash FROM name WHERE id IN (SELECT value - $1 FROM json_each($0) WHERE value >= $1)",
            row => new Did(DidMethod.Vivim, new Hash256((byte[])row[0])),
            keys,
            TextTables.FirstProfileKey);
        return new StaleViews([.. texts, .. related], persons, [.. labelers]);
    }

    public void Clear()
    {
        texts.Clear();
        posts.Clear();
        labelers.Clear();
        isAll = false;
    }

    private void Mark(HashSet<long> marks, long number)
    {
        if (!isAll) marks.Add(number);
        isAll |= marks.Count > MaxMarks;
    }
}
