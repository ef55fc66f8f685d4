using Vivim.Protocol.Transactions;

namespace Vivim.Agents.Moderation;

/// <summary>The posts that were created from one cursor up to and including another.</summary>
internal readonly record struct PostRange(EventCursor First, EventCursor Last);

/// <summary>
/// A moderation agent's position in the chain's events, and its backlog of posts that it could not read yet.
/// Anybody can fill the backlog, so it merges ranges instead of growing or forgetting. That only costs rereading.
/// </summary>
internal sealed class ModerationCursor
{
    public const int MaxRanges = 48;

    private readonly List<PostRange> backlog = [];

    /// <summary>The first event that the agent has not seen.</summary>
    public EventCursor NextEvent { get; set; }

    /// <summary>Disjoint ranges, ascending.</summary>
    public IReadOnlyList<PostRange> Backlog => backlog;

    /// <summary>Where the present pass over the backlog goes on.</summary>
    private EventCursor NextPost { get; set; }

    /// <summary>Reads what <see cref="ToString"/> wrote. Any other text starts from the beginning.</summary>
    public static ModerationCursor Parse(string text)
    {
        var fields = text.Split(' ', '-');
        if (fields.Length % 2 != 0 || !fields.All(field => EventCursor.TryParse(field, out _))) return new();
        var cursors = Array.ConvertAll(fields, EventCursor.Parse);
        var cursor = new ModerationCursor { NextEvent = cursors[0], NextPost = cursors[1] };
        cursor.backlog.AddRange(cursors.Skip(2).Chunk(2).Select(pair => new PostRange(pair[0], pair[1])));
        return cursor;
    }

    /// <summary>Adds posts to the backlog.</summary>
    public void Defer(PostRange range)
    {
        var overlapping = backlog.FindAll(other => other.First <= range.Last && range.First <= other.Last);
        backlog.RemoveAll(overlapping.Contains);
        overlapping.Add(range);
        backlog.Add(new PostRange(overlapping.Min(other => other.First), overlapping.Max(other => other.Last)));
        backlog.Sort((one, other) => one.First.CompareTo(other.First));
        while (backlog.Count > MaxRanges)
        {
            var closest = Enumerable.Range(1, backlog.Count - 1)
                .MinBy(i => backlog[i].First.Height - backlog[i - 1].Last.Height);
            backlog[closest - 1] = backlog[closest - 1] with { Last = backlog[closest].Last };
            backlog.RemoveAt(closest);
        }
    }

    /// <summary>Removes the next range of the present pass from the backlog. Null at the end of a pass.</summary>
    public PostRange? TakeNext()
    {
        var index = backlog.FindIndex(range => range.Last >= NextPost);
        if (index < 0)
        {
            NextPost = default;
            return null;
        }

        var taken = backlog[index];
        if (taken.First < NextPost)
        {
            // A merge has joined it to posts that this pass has seen. They stay for the next pass.
            backlog[index] = taken with { Last = NextPost };
            taken = taken with { First = NextPost };
        }
        else
        {
            backlog.RemoveAt(index);
        }

        NextPost = taken.Last.Next();
        return taken;
    }

    /// <summary>Returns the unread end of the range last taken. The pass goes on there.</summary>
    public void PutBack(PostRange rest)
    {
        Defer(rest);
        NextPost = rest.First;
    }

    public override string ToString() =>
        $"{NextEvent} {NextPost}{string.Concat(backlog.Select(range => $" {range.First}-{range.Last}"))}";
}
