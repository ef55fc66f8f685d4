using System.Runtime.CompilerServices;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Streams that go on where they stopped when a connection breaks.
public sealed partial class VivimClient
{
    /// <summary>
    /// Streams blocks in order, each once. Fails if the node is unreachable at the start. If the node becomes unreachable later, retries
    /// for up to 5 minutes.
    /// </summary>
    /// <param name="from">The height to start at. Both 0 and 1 mean the first block.</param>
    /// <param name="watch">Whether to keep streaming new blocks instead of stopping at the latest one.</param>
    public async IAsyncEnumerable<V1.GetBlockResponse> BlocksAsync(
        ulong from, bool watch = false, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        var next = Math.Max(from, 1);
        var stream = ResumableStream.ReadAsync(
            Selector.BeginAsync,
            o => chain.StreamBlocks(new() { FromHeight = next, Watch = watch }, o),
            watch, time, cancellationToken);
        await foreach (var block in stream.ConfigureAwait(false))
        {
            if (block.Height < next) continue;
            if (block.Height > next) throw new VivimException("BLOCK_MISSING", $"the node sent block {block.Height} where {next} was due");
            next++;
            yield return block;
        }
    }

    /// <summary>
    /// Streams events in order, each once. Fails if the node is unreachable at the start. If the node becomes unreachable later, retries
    /// for up to 5 minutes.
    /// </summary>
    /// <param name="from">The cursor to start at, inclusive.</param>
    /// <param name="authors">Selects events whose actor is one of these DIDs. Null selects all. A filter has at most 1,024 DIDs.</param>
    /// <param name="types">Selects events of these types, e.g. FOLLOWED. Null selects all.</param>
    /// <param name="watch">Whether to keep streaming new events instead of stopping at the latest one.</param>
    /// <param name="subjects">Selects events whose subject is one of these DIDs. Null selects all.</param>
    /// <param name="onProgress">
    /// Gets the cursor to resume at, after the caller has consumed all events before it. It is called after each event, whenever the
    /// stream reaches the end of the chain, and during long searches. Save that cursor to go on after a restart.
    /// </param>
    /// <exception cref="VivimException">
    /// Also thrown if the node no longer has the cursor or has not reached it yet.
    /// STREAM_STALLED if the caller is not watching and no event has arrived for 5 minutes.
    /// </exception>
    public async IAsyncEnumerable<V1.Event> EventsAsync(
        EventCursor from = default,
        IEnumerable<Did>? authors = null,
        IEnumerable<string>? types = null,
        bool watch = false,
        IEnumerable<Did>? subjects = null,
        Action<EventCursor>? onProgress = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var request = new V1.SubscribeEventsRequest { Watch = watch };
        request.Authors.AddRange(TextsOf(authors));
        request.Subjects.AddRange(TextsOf(subjects));
        request.Types_.AddRange(types ?? []);
        await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        var waitingSince = time.GetTimestamp();
        var stream = ResumableStream.ReadAsync(
            Selector.BeginAsync,
            o => chain.SubscribeEvents(new(request) { From = $"{from}" }, o),
            watch, time, cancellationToken);
        await foreach (var item in stream.ConfigureAwait(false))
        {
            // A node could keep sending progress markers forever.
            if (!watch && time.GetElapsedTime(waitingSince) >= ResumableStream.StallLimit) throw ResumableStream.Stalled(Node);
            if (item.ItemCase == V1.SubscribeEventsResponse.ItemOneofCase.None) continue;
            var cursor = EventCursor.Parse(item.Event?.Cursor ?? item.Progress);
            if (cursor < from) continue;
            from = item.Event is null ? cursor : cursor.Next();
            if (item.Event is { } happened)
            {
                yield return happened;
                waitingSince = time.GetTimestamp();
            }

            onProgress?.Invoke(from);
        }
    }
}
