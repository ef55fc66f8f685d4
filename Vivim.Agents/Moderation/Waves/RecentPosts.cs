using Vivim.Protocol.Transactions;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Moderation.Waves;

/// <summary>
/// The last revisions that an agent has reviewed. Edited and deleted ones stay, so that a spammer can neither reset a
/// count nor change what a wave is about. After a start or a move, it fills itself from the index. Thread-safe.
/// </summary>
internal sealed class RecentPosts(IPostIndex index)
{
    private const int Capacity = 1_000;
    private const long SpanMs = TimeSpan.MillisecondsPerHour;

    private readonly Lock gate = new();
    private readonly SortedList<(EventCursor Created, uint Revision), PostSketch> posts = [];

    /// <summary>Those of them whose review is known to have begun no wave.</summary>
    private readonly HashSet<(EventCursor Created, uint Revision)> plain = [];

    private volatile bool isFilled;

    /// <summary>Adds a revision, and returns those of the posts of the hour before it, oldest first.</summary>
    public async Task<List<PostSketch>> Add(PostSketch post, CancellationToken cancellation)
    {
        var indexed = isFilled ? [] : await index.ListBefore(post.Created, Capacity, cancellation);
        lock (gate)
        {
            foreach (var earlier in indexed.Where(one => post.TimeMs - one.Record.TimeMs <= SpanMs).Select(PostSketch.Of))
            {
                posts.TryAdd(GetKey(earlier), earlier);
            }

            isFilled = true;
            posts[GetKey(post)] = post;
            plain.Remove(GetKey(post));
            while (posts.Count > Capacity)
            {
                plain.Remove(posts.GetKeyAtIndex(0));
                posts.RemoveAt(0);
            }

            return [.. posts.Values.Where(one => one.Created < post.Created && post.TimeMs - one.TimeMs <= SpanMs)];
        }
    }

    /// <summary>Whether the log must be asked if a revision has begun a wave.</summary>
    public bool MayBeginWave(PostSketch post)
    {
        lock (gate) return !plain.Contains(GetKey(post));
    }

    public void MarkPlain(PostSketch post)
    {
        lock (gate)
        {
            if (posts.ContainsKey(GetKey(post))) plain.Add(GetKey(post));
        }
    }

    private static (EventCursor Created, uint Revision) GetKey(PostSketch post) => (post.Created, post.Revision);
}
