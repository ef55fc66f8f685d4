using Vivim.Client;
using Vivim.Devices.Store;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>
/// Has the nodes drop the person's entries that hold what is deleted: messages and edits, resends, and the archive's
/// segments (docs/spec/messages.md#withdrawing). Any of the person's devices does so when it finds such an entry, so
/// that a crash or a restore only delays it.
/// </summary>
internal sealed class Withdrawer(DeviceSession session, LogWriter writer, Archive archive)
{
    /// <summary>A home that has been away for so long is not asked again.</summary>
    private const long MaxAbsenceMs = 90 * TimeSpan.MillisecondsPerDay;

    /// <summary>Notes what an entry of a log says of the person's withdrawals.</summary>
    public static void Follow(DeviceSession session, LocalCircle circle, CircleEntry entry)
    {
        var body = entry.Body;

        // A device that reads an archive from its creation meets all segments.
        circle.State.HasCarriers |= body.Create is { Kind: CircleKind.Archive };
        if (body.Sender != session.Self || body.Withdraws.Count == 0) return;
        session.Store.Stage(sql => WithdrawalTable.Remove(sql, circle.Id, body.Withdraws));
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        if (!session.HasWithdrawals) return;
        session.Store.Commit();
        foreach (var due in session.Store.Read(WithdrawalTable.List).GroupBy(one => one.Circle))
        {
            var circle = session.GetCircle(due.Key);
            var mayWrite = MayWrite(circle);
            var sequences = due.ToLookup(one => mayWrite && (one.Sender ?? session.Self) == session.Self, one => one.Sequence);
            session.Store.Stage(sql => WithdrawalTable.Remove(sql, circle.Id, sequences[false]));
            if (!sequences.Contains(true) || !AbsentHomes.IsDue(session, circle)) continue;
            await session.TryAsync(
                "an operator still has a deleted message",
                () => AbsentHomes.TryAsync(session, circle, () => WithdrawAsync(circle, sequences[true], cancellation)));
        }
    }

    private bool MayWrite(LocalCircle circle) =>
        circle.State is { IsLeaving: false, IsShutOut: false, Roster: { } roster, AwaySinceMs: var awaySinceMs }
        && roster.RoleOf(session.Self) >= CircleRole.Member
        && (awaySinceMs == 0 || session.NowMs - awaySinceMs < MaxAbsenceMs)
        && !(session.IsAgent && circle.Kind == CircleKind.Archive);

    private async Task WithdrawAsync(LocalCircle circle, IEnumerable<ulong> sequences, CancellationToken cancellation)
    {
        foreach (var chunk in sequences.Chunk(CircleFields.MaxWithdrawn))
        {
            if (circle.Kind == CircleKind.Archive) await archive.ReplaceAsync(circle, chunk, cancellation);
            if (session.Store.Read(sql => WithdrawalTable.ListDue(sql, circle.Id, chunk)) is [_, ..] rest)
            {
                await AppendAsync(circle, rest, cancellation);
            }
        }
    }

    private async Task AppendAsync(LocalCircle circle, List<ulong> sequences, CancellationToken cancellation)
    {
        try
        {
            await writer.AppendAsync(circle, () => Task.FromResult(CreateDraft(circle, sequences)), cancellation);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.CircleUnknown.Name || e.Reason == ErrorReason.CircleForbidden.Name)
        {
            // The home has lost the log, or the person's place in it. If the entries return, reading them makes them due again.
            session.Store.Stage(sql => WithdrawalTable.Remove(sql, circle.Id, sequences));
        }
        finally
        {
            // It is built anew, so that a home which is gone for good delays no synchronisation.
            if (PendingEntries.IsWithdrawal(circle.State.Pending))
            {
                PendingEntries.Drop(circle.State);
                session.Save(circle);
            }
        }
    }

    private EntryDraft CreateDraft(LocalCircle circle, List<ulong> sequences)
    {
        var body = new EntryBody { Withdraws = { sequences } };
        var recipient = circle.Kind == CircleKind.Direct ? circle.State.Roster.PeerOf(session.Self) : "";
        if (circle.Kind == CircleKind.Notices) body.Notice = new NoticeHeader();
        else body.Packet = new CirclePacket { Epoch = circle.State.Epoch, Recipient = recipient };
        return new EntryDraft(body);
    }
}
