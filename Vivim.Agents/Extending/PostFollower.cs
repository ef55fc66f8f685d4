using System.Data;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Transactions;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;

namespace Vivim.Agents.Extending;

/// <summary>
/// The loop of <see cref="IExtensionTables.FollowPosts"/>.
/// A block has only the hash of a post's text, which travels by itself and may never arrive. So the cursor does not wait.
/// It leaves such a post in a table, in which the loop looks again after growing pauses, for up to a week.
/// </summary>
internal sealed class PostFollower(
    StoredCursor cursor, ExtensionSchema schema, IExtensionNode node, Action<ISql, PublicPost> handle)
{
    private const int PageSize = 500;
    private const long MinPauseMs = 500;
    private const long MaxWaitMs = 7 * TimeSpan.MillisecondsPerDay;

    private static readonly TimeSpan MaxIdle = TimeSpan.FromMinutes(1);

    private IPostIndex Posts => node.Require<IPostIndex>();

    private long NowMs => node.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    public async Task Step(LoopStep step)
    {
        var chain = node.Require<IChain>();
        var height = chain.State.Height;
        var hasMore = await ReadNew(height, step.Cancellation);
        var untilDue = await ReadAwaited(step.Cancellation);
        if (!hasMore) await step.Idle(chain.State.WaitAbove(height, untilDue, step.Cancellation));
    }

    /// <returns>Whether there are more.</returns>
    private async Task<bool> ReadNew(ulong height, CancellationToken cancellation)
    {
        var from = await cursor.Read();
        var first = EventCursor.TryParse(from, out var parsed) ? parsed : default;
        var page = await Posts.List(first, new EventCursor(height + 1, 0), PageSize, cancellation);
        if (page is not [.., { Record.Created: var last }]) return false;
        await cursor.Advance(from, $"{new EventCursor(last.Height, last.Index + 1)}", Pass, cancellation);
        return page.Count == PageSize;

        void Pass(ISql sql)
        {
            foreach (var post in page)
            {
                if (post.IsAwaitingDocument) Await(sql, post.Id, sinceMs: NowMs);
                else Deliver(sql, post);
            }
        }
    }

    /// <returns>The time until the next post is due.</returns>
    private async Task<TimeSpan> ReadAwaited(CancellationToken cancellation)
    {
        var awaited = await node.Tables.Query(
            $"SELECT post, since_ms, due_ms FROM {schema.Awaited} WHERE name = @p0 ORDER BY due_ms LIMIT {PageSize}",
            row => new AwaitedPost(Hash256.FromHex(row.GetString("post")), row.GetInt64("since_ms"), row.GetInt64("due_ms")),
            cursor.Name);
        var nowMs = NowMs;
        if (awaited.Count == 0) return MaxIdle;
        if (awaited[0].DueMs > nowMs) return TimeSpan.FromMilliseconds(awaited[0].DueMs - nowMs);

        Dictionary<AwaitedPost, IndexedPost?> found = [];
        foreach (var due in awaited.TakeWhile(post => post.DueMs <= nowMs)) found[due] = await Posts.Find(due.Id, cancellation);
        await node.Tables.Write(Settle, cancellation);
        return TimeSpan.Zero;

        void Settle(ISql sql)
        {
            foreach (var (due, post) in found)
            {
                var isTaken = sql.Execute($"DELETE FROM {schema.Awaited} WHERE name = @p0 AND post = @p1", cursor.Name, $"{due.Id}") == 1;
                if (!isTaken || post is null) continue;
                if (!post.IsAwaitingDocument) Deliver(sql, post);
                else if (nowMs - due.SinceMs < MaxWaitMs) Await(sql, post.Id, due.SinceMs);
            }
        }
    }

    private void Await(ISql sql, Hash256 post, long sinceMs)
    {
        var pauseMs = Math.Max(MinPauseMs, (NowMs - sinceMs) / 2);
        sql.Execute(
            $"INSERT INTO {schema.Awaited} (name, post, since_ms, due_ms) VALUES (@p0, @p1, @p2, @p3)",
            cursor.Name, $"{post}", sinceMs, NowMs + pauseMs);
    }

    /// <summary>A post without a document is a repost, or has a text that is invalid.</summary>
    private void Deliver(ISql sql, IndexedPost post)
    {
        if (post is not { Document: { } document, Record: var record }) return;
        var time = DateTimeOffset.FromUnixTimeMilliseconds(record.TimeMs);
        handle(sql, new PublicPost(post.Id, record.Author, time, document.Text, document.Tags) { ReplyTo = record.ReplyTo?.Id });
    }

    private sealed record AwaitedPost(Hash256 Id, long SinceMs, long DueMs);
}
