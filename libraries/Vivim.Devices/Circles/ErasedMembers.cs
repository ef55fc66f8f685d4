using Vivim.Client;
using Vivim.Devices.Keys;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>
/// Takes erased accounts out of a circle, since they cannot sign their leaving. An admin removes such a member.
/// Nobody may remove an owner, so any member releases one, and each reader asks the chain whether that was right.
/// </summary>
internal static class ErasedMembers
{
    /// <summary>Passes a circle on while its owner is erased.</summary>
    public static async Task ReleaseOwnerAsync(
        DeviceSession session, LogWriter writer, LocalCircle circle, CancellationToken cancellation)
    {
        while (MayWrite(session, circle)
            && circle.State.Roster.Members.FirstOrDefault(member => member.Role == CircleRole.Owner)?.Person is { } owner
            && owner != session.Self
            && await ListAsync(session, [owner], cancellation) is [_]
            && await TryWriteAsync(session, writer, circle, new() { Action = RosterAction.Release, Persons = { owner } }, cancellation))
        {
            // The heir may be erased too.
        }
    }

    /// <summary>Takes out all erased accounts that this person may.</summary>
    /// <returns>Those that stay until an admin looks.</returns>
    public static async Task<List<string>> DropAsync(
        DeviceSession session, LogWriter writer, LocalCircle circle, CancellationToken cancellation)
    {
        await ReleaseOwnerAsync(session, writer, circle, cancellation);
        if (circle.State.Roster is not { } roster) return [];
        var erased = await ListAsync(session, [.. roster.Members.Select(member => member.Person)], cancellation);
        var own = roster.RoleOf(session.Self);
        var lower = erased.FindAll(person => roster.RoleOf(person) < own);
        if (own >= CircleRole.Admin && lower.Count > 0 && MayWrite(session, circle))
        {
            await TryWriteAsync(session, writer, circle, new() { Action = RosterAction.Remove, Persons = { lower } }, cancellation);
        }

        return erased.FindAll(person => circle.State.Roster.RoleOf(person) != CircleRole.Unspecified);
    }

    /// <summary>Checks an entry that releases an owner. Nothing after it can be checked until the node has the proof.</summary>
    public static async Task RequireJustifiedAsync(DeviceSession session, CircleEntry entry, CancellationToken cancellation)
    {
        if (entry.Body.Change is not { Action: RosterAction.Release, Persons: [var owner] }) return;
        if (await session.Node.ProveErasedAsync(Did.Parse(owner), cancellation)) return;
        if ((await session.Node.GetIdentitiesAsync([Did.Parse(owner)], cancellation)).Identities is [{ Deletion: not null }])
        {
            throw new VivimException(ErrorReason.NotYetCertified.Name, $"the erasure of {owner} has no proof yet");
        }

        throw new VivimException(LogReader.RosterUnproven, $"its members cannot be verified: the chain does not show {owner} as erased");
    }

    private static bool MayWrite(DeviceSession session, LocalCircle circle) =>
        circle.State is { Roster: { } roster, IsShutOut: false, IsRewound: false, IsLeaving: false }
        && roster.RoleOf(session.Self) >= CircleRole.Member;

    /// <summary>The node's word picks the few persons whose erasure is then proven.</summary>
    private static async Task<List<string>> ListAsync(DeviceSession session, string[] persons, CancellationToken cancellation)
    {
        List<string> erased = [];
        foreach (var batch in persons.Select(Did.Parse).Chunk(ChainKeys.BatchSize))
        {
            var claimed = await session.Node.GetIdentitiesAsync(batch, cancellation);
            foreach (var (person, identity) in batch.Zip(claimed.Identities))
            {
                if (identity.Deletion is not null && await session.Node.ProveErasedAsync(person, cancellation)) erased.Add($"{person}");
            }
        }

        return erased;
    }

    /// <summary>Another member may have been faster, or the home may be away. Neither stops what the person has asked for.</summary>
    /// <returns>Whether the roster has changed.</returns>
    private static async Task<bool> TryWriteAsync(
        DeviceSession session, LogWriter writer, LocalCircle circle, RosterChange change, CancellationToken cancellation)
    {
        var before = circle.State.Roster.Hash;
        try
        {
            await writer.AppendAsync(circle, () => Task.FromResult(new EntryDraft(new EntryBody { Change = change })), cancellation);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.CircleForbidden.Name || e.Reason == ErrorReason.HomeUnreachable.Name)
        {
            if (circle.State.Roster.Hash == before) session.Report.Warnings.Add($"an erased account stays in a circle: {e.Message}");
        }

        return circle.State.Roster.Hash != before;
    }
}
