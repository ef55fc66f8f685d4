using System.Data.Common;
using Vivim.Actors.Stores;
using Vivim.Messaging.Tables;
using Vivim.Messaging.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Messaging.Operators;

/// <summary>Pushes logs to one operator, so that a slow one delays no other. Only <see cref="Relay"/> calls it.</summary>
internal sealed class RelayLane(string self, string @operator, TableStore store, OperatorLinks links, TimeProvider clock)
{
    private const int Concurrency = 8;

    /// <summary>Bounds one turn of a circle, whatever heads the operator claims. The next scan continues.</summary>
    private const int MaxSlices = 1_000;

    private static readonly TimeSpan PushTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, Delivery> due = new(StringComparer.Ordinal);
    private Task<bool> pushing = Task.FromResult(true);
    private bool needsScan = true;

    /// <summary>The operator runs a release without notices. Each scan asks it again.</summary>
    private volatile bool refusesNotices;

    public required Routes Routes { get; init; }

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
        needsScan = false;
        due.Clear();
    }

    private static LogSlice ReadSlice(Sql sql, Delivery delivery)
    {
        var position = CircleTable.ReadPosition(sql, delivery.Circle);
        var page = EntryTable.Read(sql, delivery.Circle, delivery.Delivered, position.Head, since: 0);
        var slice = new LogSlice
        {
            After = delivery.Delivered,
            Through = page.Through,
            Entries = { page.Rows.Select(row => new LoggedEntry { Sequence = row.Sequence, Entry = row.Entry }) },
        };
        if (page.Through >= position.Head) slice.Epoch = position.Epoch;
        return slice;
    }

    /// <param name="deliveries">Null for all that the operator lacks.</param>
    /// <returns>False after an outage, and a pause.</returns>
    private async Task<bool> PushRound(List<Delivery>? deliveries, CancellationToken cancellation)
    {
        try
        {
            await (deliveries is null ? PushAllDue(cancellation) : PushEach(deliveries, cancellation));
            return true;
        }
        catch (Exception e) when (e is CallRefusedException or DbException)
        {
            await Task.Delay(RetryPause, clock, cancellation);
            return false;
        }
    }

    private async Task PushAllDue(CancellationToken cancellation)
    {
        refusesNotices = false;
        var after = "";
        while (await store.Read(ListPage, cancellation) is [.., var last] page)
        {
            await PushEach(page, cancellation);
            after = last.Circle;
        }

        List<Delivery> ListPage(Sql sql) => RouteTable.ListDueOfOperator(sql, self, @operator, after);
    }

    private Task PushEach(List<Delivery> deliveries, CancellationToken cancellation) => Parallel.ForEachAsync(
        deliveries, new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = cancellation }, Push);

    private async ValueTask Push(Delivery delivery, CancellationToken cancellation)
    {
        var isOfNotices = delivery.Kind == CircleKind.Notices;
        if (isOfNotices && refusesNotices) return;
        var proof = await links.ProveSelf(cancellation);
        for (var sent = 0; sent < MaxSlices; sent++)
        {
            var slice = await store.Read(sql => ReadSlice(sql, delivery), cancellation);
            var push = new Push
            {
                Proof = proof,
                Circle = delivery.Circle,
                Person = delivery.Person,
                Slice = slice,
                Height = Routes.Height,
            };
            var request = isOfNotices ? new PeerRequest { PushNotices = push } : new PeerRequest { Push = push };
            var answer = await links.AskDirectly(@operator, request, PushTimeout, cancellation);
            // A lasting refusal, such as a quota, concerns this circle alone, and waits for the next scan.
            var reason = ErrorReason.All.GetValueOrDefault(answer?.Refusal?.Reason ?? "");
            if (isOfNotices && reason == ErrorReason.MethodUnknown) refusesNotices = true;
            if (answer?.Refusal is not null && reason is not { IsTemporary: true }) return;
            if (answer is not { HasSequence: true }) throw ErrorReason.HomeUnreachable.Because();

            delivery = delivery with { Delivered = Math.Min(answer.Sequence, slice.Through) };
            // Other nodes write these rows too, so in a shared commit they could deadlock.
            await store.Write(sql => RouteTable.Record(sql, delivery), cancellation);
            if (slice.HasEpoch && answer.Sequence >= slice.Through) return;
        }
    }
}
