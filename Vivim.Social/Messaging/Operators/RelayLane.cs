using System.Data.Common;
using Google.Protobuf;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Operators;

/// <summary>Pushes logs to one operator, so that a slow one delays no other. Only <see cref="Relay"/> calls it.</summary>
internal sealed class RelayLane(string self, string @operator, TableStore store, OperatorLinks links, TimeProvider clock)
{
    private const int Concurrency = 8;

    /// <summary>Bounds one turn of a circle, whatever heads the operator claims. The next scan continues.</summary>
    private const int MaxSlices = 1_000;

    /// <summary>Ends a comparison with an operator that lists made-up circles, each of which costs a request.</summary>
    private const int MaxUnknownCircles = 1_000;

    private static readonly TimeSpan CompareInterval = TimeSpan.FromSeconds(50);
    private static readonly TimeSpan PushTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, Delivery> due = new(StringComparer.Ordinal);
    private Task<bool> pushing = Task.FromResult(true);
    private bool needsScan = true;
    private long? lastCompared;

    /// <summary>Whether the operator has refused a circle since the last scan began.</summary>
    private volatile bool hasRefused;

    public required Routes Routes { get; init; }

    public required Stamps Stamps { get; init; }

    public required ReplicaExchange Replicas { get; init; }

    public required ActivityMeter Pushes { get; init; }

    public required Outage Outage { get; init; }

    /// <summary>Is called when <see cref="Continue"/> can start the next round.</summary>
    public required Action OnRoundEnded { get; init; }

    /// <summary>Whether the operator has all that this lane knows of.</summary>
    public bool IsIdle => pushing is { IsCompletedSuccessfully: true, Result: true } && !needsScan && due.Count == 0;

    public void Add(Delivery delivery) => due[delivery.Circle] = delivery;

    /// <summary>
    /// Starts the next round of pushes if the last one has ended. It throws that round's unexpected faults.
    /// </summary>
    public async Task Continue(bool scan, CancellationToken cancellation)
    {
        needsScan |= scan;
        if (!pushing.IsCompleted) return;
        var ended = pushing;
        pushing = Task.FromResult(true);
        needsScan |= !await ended;
        if (!needsScan && due.Count == 0) return;

        pushing = PushRound(needsScan ? null : [.. due.Values], cancellation);
        pushing.ConfigureAwait(false).GetAwaiter().OnCompleted(OnRoundEnded);
        needsScan = false;
        due.Clear();
    }

    /// <summary>Returns null if the circle is gone, as after a failover of the database.</summary>
    private LogSlice? ReadSlice(Sql sql, Delivery delivery)
    {
        if (CircleTable.FindEnd(sql, delivery.Circle) is not { } end) return null;
        var page = EntryTable.Read(sql, delivery.Circle, delivery.Delivered, end.Head, since: 0);
        var slice = new LogSlice
        {
            After = delivery.Delivered,
            Through = page.Through,
            Entries = { page.Rows.Select(row => Stamps.Apply(row.ToLogged())) },
            IsStrict = delivery.Kind != CircleKind.Notices,
        };
        if (page.Through < end.Head) return slice;
        slice.Epoch = end.Epoch;
        slice.RosterHash = end.Roster.Hash;
        return slice;
    }

    /// <param name="deliveries">Null for all that the operator lacks.</param>
    /// <returns>False after an outage, and a pause.</returns>
    private async Task<bool> PushRound(List<Delivery>? deliveries, CancellationToken cancellation)
    {
        try
        {
            await (deliveries is null ? PushAllDue(cancellation) : PushEach(deliveries, cancellation));
            if (!hasRefused) Outage.End();
            return true;
        }
        catch (Exception e) when (e is CallRefusedException or DbException)
        {
            Outage.Fail(e.Message);
            await Task.Delay(RetryPause, clock, cancellation);
            return false;
        }
    }

    private async Task PushAllDue(CancellationToken cancellation)
    {
        hasRefused = false;
        if (lastCompared is not { } compared || clock.GetElapsedTime(compared) >= CompareInterval)
        {
            await Compare(cancellation);
            lastCompared = clock.GetTimestamp();
        }

        var after = "";
        while (await store.Read(ListPage, cancellation) is [.., var last] page)
        {
            await PushEach(page, cancellation);
            after = last.Circle;
        }

        List<Delivery> ListPage(Sql sql) => RouteTable.ListDueOfOperator(sql, self, @operator, after);
    }

    /// <summary>Either side may have gone back, and neither a dump nor a disk snapshot leaves a mark of that.</summary>
    private Task Compare(CancellationToken cancellation)
    {
        var unknown = 0;
        HashSet<string> visited = [];
        return Replicas.Compare(@operator, Level, cancellation);

        async Task Level(Head head)
        {
            var circle = head.Circle;
            if (unknown >= MaxUnknownCircles || !visited.Add(circle)) return;
            var divergence = await Replicas.Pull(@operator, head, cancellation);
            if (divergence is not null) await Routes.Complete(circle, cancellation);
            if (divergence is not null
                && await store.Read(sql => RouteTable.Find(sql, self, @operator, circle), cancellation) is { } delivery)
            {
                // Also without a new entry, the replica must learn the home's roster and epoch.
                await Push(delivery with { Delivered = head.Sequence }, cancellation);
            }
            else if ((await store.Read(sql => CircleTable.FindRoster(sql, circle), cancellation))?.Terms.Home == self)
            {
                if (divergence?.Fork is { } fork) await PushFork(head, fork, cancellation);
                await Record(head, cancellation);
            }
            else
            {
                unknown++;
            }
        }
    }

    /// <summary>An operator whose members the home has all lost gets no entries, but must be able to tell them.</summary>
    private async Task PushFork(Head head, ByteString fork, CancellationToken cancellation)
    {
        var slice = new LogSlice { After = head.Sequence, Through = head.Sequence, RosterHash = fork };
        var push = new Push { Proof = await links.ProveSelf(cancellation), Circle = head.Circle, Slice = slice };
        var answer = await links.AskDirectly(@operator, new PeerRequest { Push = push }, PushTimeout, cancellation);
        if (answer is null) throw ErrorReason.HomeUnreachable.Because();
    }

    /// <summary>Other nodes write these rows too, so in a shared commit they could deadlock.</summary>
    private Task<int> Record(Head head, CancellationToken cancellation) =>
        store.Write(sql => RouteTable.Record(sql, head.Circle, @operator, head.Sequence), cancellation);

    private Task PushEach(List<Delivery> deliveries, CancellationToken cancellation) => Parallel.ForEachAsync(
        deliveries, new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = cancellation }, Push);

    private async ValueTask Push(Delivery delivery, CancellationToken cancellation)
    {
        var proof = await links.ProveSelf(cancellation);
        for (var sent = 0; sent < MaxSlices; sent++)
        {
            if (await store.Read(sql => ReadSlice(sql, delivery), cancellation) is not { } slice) return;
            var push = new Push
            {
                Proof = proof,
                Circle = delivery.Circle,
                Person = delivery.Person,
                Slice = slice,
                Height = Routes.Height,
            };
            var answer = await links.AskDirectly(@operator, new PeerRequest { Push = push }, PushTimeout, cancellation);
            // A lasting refusal, such as a quota, concerns this circle alone, and waits for the next scan.
            var reason = ErrorReason.All.GetValueOrDefault(answer?.Refusal?.Reason ?? "");
            Pushes.Count(hasFailed: answer is not { HasSequence: true });
            if (answer?.Refusal is not null && reason is not { IsTemporary: true })
            {
                hasRefused = true;
                Outage.Fail($"it refuses a circle with {reason?.Name ?? "an unknown reason"}");
                return;
            }

            if (answer is not { HasSequence: true }) throw ErrorReason.HomeUnreachable.Because(reason?.Name ?? "no answer");

            var head = new Head { Circle = delivery.Circle, Sequence = Math.Min(answer.Sequence, long.MaxValue) };
            if (sent == 0 && slice.IsStrict && head.Sequence != slice.Through) await Replicas.Pull(@operator, head, cancellation);
            await Record(head, cancellation);
            if (slice.HasEpoch && head.Sequence == slice.Through) return;
            delivery = delivery with { Delivered = head.Sequence };
        }
    }
}
