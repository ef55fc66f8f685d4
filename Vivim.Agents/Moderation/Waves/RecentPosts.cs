using Vivim.Protocol;
using Vivim.Protocol.Transactions;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Moderation.Waves;

/// <summary>
/// The last posts that an agent has reviewed. A deleted one stays, so that a spammer cannot reset a count.
/// After a start or a move, it fills itself from the index. Thread-safe.
/// </summary>
internal sealed class RecentPosts(IPostIndex index)
{
    private const int Capacity = 1_000;
    private const long SpanMs = TimeSpan.MillisecondsPerHour;

    private readonly Lock gate = new();
    private readonly SortedList<EventCursor, PostSketch> posts = [];

    /// <summary>Those of them whose review is known to have begun no wave.</summary>
    private readonly HashSet<Hash256> plain = [];

    private volatile bool isFilled;

    /// <summary>Adds a post, and returns those of the hour before it, oldest first.</summary>
    public async Task<List<PostSketch>> Add(PostSketch post, CancellationToken cancellation)
    {
        var earlier = isFilled ? [] : await index.ListBefore(post.Created, Capacity, cancellation);
        lock (gate)
        {
            foreach (var one in earlier.Where(one => post.TimeMs - one.Record.TimeMs <= SpanMs))
            {
                posts.TryAdd(one.Record.Created, PostSketch.Of(one));
            }

            isFilled = true;
            posts[post.Created] = post;
            plain.Remove(post.Id);
            while (posts.Count > Capacity)
            {
                plain.Remove(posts.GetValueAtIndex(0).Id);
                posts.RemoveAt(0);
            }

            return [.. posts.Values.Where(one => one.Created < post.Created && post.TimeMs - one.TimeMs <= SpanMs)];
        }
    }

    /// <summary>Whether the log must be asked if a post has begun a wave.</summary>
    public bool MayBeginWave(PostSketch post)
    {
        lock (gate) return !plain.Contains(post.Id);
    }

    public void MarkPlain(PostSketch post)
    {
        lock (gate)
        {
            if (posts.ContainsKey(post.Created)) plain.Add(post.Id);
        }
    }
}
