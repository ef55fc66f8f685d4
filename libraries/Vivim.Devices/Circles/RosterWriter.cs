using Vivim.Client;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>Changes who is in a circle. The next message brings the MLS group into line.</summary>
internal static class RosterWriter
{
    /// <summary>Why somebody whose device has them in the roster can neither read nor write.</summary>
    public const string ShutOut = "its operator has lost that you are in it, so an admin must invite you again, "
        + "or its owner must move it";

    /// <summary>Bounds one turn of a merge, whatever the node shows. It has at most one change for each member.</summary>
    private const int MaxMergeSteps = 2 * CircleFields.MaxPersons;

    private const string Outdated = "MERGE_OUTDATED";

    public static async Task WriteAsync(
        DeviceSession session, LogWriter writer, string id, RosterChange change, CancellationToken cancellation)
    {
        var circle = session.GetNewest(id);
        var state = circle.State;
        try
        {
            await AppendAsync(session, writer, circle, change, cancellation);
            RequireEcho(circle);
        }
        catch (VivimException e) when (change.Action == RosterAction.Leave
            && state.Roster?.RoleOf(session.Self) >= CircleRole.Invited
            && (e.Reason == ErrorReason.HomeUnreachable.Name || e.Reason == ErrorReason.CircleUnknown.Name))
        {
            // The home learns of it if it ever returns.
            state.IsLeaving = true;
            if (state.Pending?.Event is not null && !PendingEntries.IsAccepted(state.Pending)) PendingEntries.Drop(state);
            session.Save(circle);
        }
    }

    /// <summary>Changes the name that a circle shows.</summary>
    public static async Task RenameAsync(
        DeviceSession session, LogWriter writer, string id, string name, CancellationToken cancellation)
    {
        CircleFields.ValidateName(name);
        var circle = session.GetNewest(id);
        await ErasedMembers.ReleaseOwnerAsync(session, writer, circle, cancellation);
        await writer.AppendAsync(circle, BuildAsync, cancellation);
        RequireEcho(circle);

        Task<EntryDraft> BuildAsync() => circle.Kind.IsNamed() && circle.Readers!.RoleOf(session.Self) >= CircleRole.Admin
            ? Task.FromResult(new EntryDraft(new EntryBody { Name = name, Packet = new() { Epoch = circle.State.Epoch } }))
            : throw new VivimException(ErrorReason.CircleForbidden.Name, "only admins may rename a circle");
    }

    /// <summary>Signs the person's part of a merge, or their leaving that has waited.</summary>
    public static async Task MergeAsync(
        DeviceSession session, LogWriter writer, LocalCircle circle, CancellationToken cancellation)
    {
        for (var step = 0; step < MaxMergeSteps && FindNext() is not null; step++)
        {
            try
            {
                await writer.AppendAsync(circle, BuildAsync, cancellation);
            }
            catch (VivimException e) when (e.Reason == Outdated)
            {
                return;
            }
        }

        RosterChange? FindNext() => circle.State.IsRewound ? null : RosterMerge.FindNext(circle.State, session.Self);

        Task<EntryDraft> BuildAsync() =>
            Draft(session, circle, FindNext() ?? throw new VivimException(Outdated, "another device has signed the merge"));
    }

    /// <summary>As <see cref="MergeAsync"/>, but a refusal only warns, and an absent home is waited for.</summary>
    /// <returns>Whether the roster has changed.</returns>
    public static async Task<bool> TryMergeAsync(
        DeviceSession session, LogWriter writer, LocalCircle circle, CancellationToken cancellation)
    {
        if (circle.State.IsRewound || RosterMerge.FindNext(circle.State, session.Self) is null) return false;
        var before = circle.State.Roster.Hash;
        await session.TryAsync(
            $"the members of the circle {circle.Id[..12]} are not yet restored",
            () => AbsentHomes.TryAsync(session, circle, () => MergeAsync(session, writer, circle, cancellation)));
        return circle.State.Roster.Hash != before;
    }

    private static void RequireEcho(LocalCircle circle)
    {
        if (circle.State.Pending is null) return;
        throw new VivimException(
            ErrorReason.HomeUnreachable.Name,
            "the circle's operator has taken the change, but has not yet shown it in the log");
    }

    private static Task<EntryDraft> Draft(DeviceSession session, LocalCircle circle, RosterChange change)
    {
        var body = new EntryBody { Change = change };
        if (change.Action == RosterAction.Join && Successors.ListVerified(session, circle).ToList() is [_, ..] verified)
        {
            body.Succession = new Succession { Predecessors = { verified } };
        }

        return Task.FromResult(new EntryDraft(body));
    }

    private static async Task AppendAsync(
        DeviceSession session, LogWriter writer, LocalCircle circle, RosterChange change, CancellationToken cancellation)
    {
        var id = circle.Id;
        var state = circle.State;
        if (change.Action == RosterAction.Invite) await session.Chain.RequireRegisteredAsync(change.Persons, cancellation);
        await writer.SettleAsync(circle, cancellation);
        if (change.Persons.Count > 0) await ErasedMembers.ReleaseOwnerAsync(session, writer, circle, cancellation);
        if (change.Action == RosterAction.Join) state.IsLeaving = false;
        if (!state.IsShutOut && state.Roster?.RoleOf(session.Self) >= CircleRole.Invited)
        {
            await writer.AppendAsync(circle, () => Draft(session, circle, change), cancellation);
            return;
        }

        if (change.Action != RosterAction.Join)
        {
            throw new VivimException(
                ErrorReason.CircleUnknown.Name, "you are not in the circle" + (state.IsShutOut ? $": {ShutOut}" : ""));
        }

        var home = (await FindPublicAsync()).Terms.Home;
        await writer.AppendAsync(
            circle,
            async () =>
                new EntryDraft(new EntryBody { Change = change, RosterHash = (await FindPublicAsync()).RosterHash }),
            cancellation,
            home);

        // An outsider cannot read the roster. It verifies the whole log once it has joined.
        async Task<PublicCircle> FindPublicAsync()
        {
            var found = await session.Service.GetPublicCircleAsync(id, cancellation);
            return found is { Terms: not null, RosterHash.IsEmpty: false }
                && CircleId.Derive(found.Terms, found.Creator) == id
                ? found
                : throw new VivimException(
                    ErrorReason.CircleUnknown.Name, "the node describes another circle than you have named");
        }
    }
}
