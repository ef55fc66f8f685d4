using Vivim.Actors.Telemetry;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Queries;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Friends;

/// <summary>
/// Passes friend requests, and their ends, on to the operators of both persons' mailboxes. What is due stands in the table,
/// so an outage loses nothing. Several nodes may send the same row, which does no harm.
/// </summary>
internal sealed class FriendRequestRelay(
    IChainState chain, EntityContext context, Routes routes, HomeKey home, OperatorDialer dialer, ActivityMeter pushes)
{
    private const int PageSize = 100;
    private const int Concurrency = 16;

    /// <summary>A row is tried again after a quarter of its age, within these bounds.</summary>
    private const long MinPauseMs = 2_000, MaxPauseMs = TimeSpan.MillisecondsPerHour;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The first event that has not been searched for moved mailboxes.</summary>
    private EventCursor? next;

    public Loop CreateLoop() => new("friend-request-relay", async step =>
    {
        await FollowMoves(step.Cancellation);
        var due = await context.Store.Read(sql => FriendRequestTable.ListDue(sql, context.NowMs, PageSize), step.Cancellation);
        step.ReportBacklog(due.Count);
        if (due.Count > 0) await step.Idle(DeliverAll(due, step.Cancellation));
        if (due.Count < PageSize) await step.Idle(Task.Delay(Interval, context.Clock, step.Cancellation));
    });

    /// <summary>
    /// Tries once to deliver what has changed between two persons, and leaves the rest to the loop. A call waits for this,
    /// since a script that asks at one operator may accept at the other as soon as the call returns.
    /// </summary>
    public async Task DeliverNow(Did one, Did other, CancellationToken cancellation)
    {
        var due = await context.Store.Read(sql => FriendRequestTable.ListDueBetween(sql, one, other), cancellation);
        await DeliverAll(due, cancellation);
    }

    /// <summary>A person who names a mailbox, or moves it, gets their requests there.</summary>
    private async Task FollowMoves(CancellationToken cancellation)
    {
        next ??= new EventCursor(chain.Height + 1, 0);
        if (next.Value.Height > chain.Height) return;
        var moves = await chain.ListMoves("friends", next.Value, PageSize, cancellation);
        foreach (var person in moves?.Persons ?? [])
        {
            await context.Store.Write(sql => FriendRequestTable.ScheduleAllOf(sql, person, context.NowMs), cancellation);
        }

        next = moves?.Next;
    }

    private Task DeliverAll(List<FriendRequestRow> rows, CancellationToken cancellation) => Parallel.ForEachAsync(
        rows, new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = cancellation }, Deliver);

    private async ValueTask Deliver(FriendRequestRow row, CancellationToken cancellation)
    {
        var addressee = $"{row.Consent.Addressee}";
        var operators = await routes.Find([addressee, $"{row.Consent.Requester}"], cancellation);

        // An addressee without a mailbox may name one while this node is down, so an open request stays due.
        var isDone = row.IsClosed || operators[addressee].Length > 0;
        foreach (var name in operators.Values.Except(["", await home.GetName(cancellation)]))
        {
            var isTaken = await TrySend(name, row, cancellation);
            pushes.Count(hasFailed: !isTaken);
            isDone &= isTaken;
        }

        var nowMs = context.NowMs;
        var dueMs = isDone || nowMs > row.Consent.ExpiresMs ? 0 : nowMs + Math.Clamp((nowMs - row.ChangedMs) / 4, MinPauseMs, MaxPauseMs);
        await context.Store.Write(sql => FriendRequestTable.Schedule(sql, row, dueMs), cancellation);
    }

    private async Task<bool> TrySend(string @operator, FriendRequestRow row, CancellationToken cancellation)
    {
        var news = new FriendRequestNews { Consent = row.Consent.ToMessage(), IsClosed = row.IsClosed };
        try
        {
            return await dialer.Ask(@operator, new PeerRequest { FriendRequest = news }, Timeout, cancellation) is { HasSequence: true };
        }
        catch (CallRefusedException)
        {
            return false;
        }
    }
}
