using Vivim.Client;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>Changes who is in a circle. The next message brings the MLS group into line.</summary>
internal static class RosterWriter
{
    public static async Task WriteAsync(
        DeviceSession session, LogWriter writer, string id, RosterChange change, CancellationToken cancellation)
    {
        await AppendAsync(session, writer, id, change, cancellation);
        if (session.GetCircle(id).State.Pending is null) return;
        throw new VivimException(
            ErrorReason.HomeUnreachable.Name,
            "the circle's operator has taken the change, but has not yet shown it in the log");
    }

    private static async Task AppendAsync(
        DeviceSession session, LogWriter writer, string id, RosterChange change, CancellationToken cancellation)
    {
        if (change.Action == RosterAction.Invite) await session.Chain.RequireRegisteredAsync(change.Persons, cancellation);
        var circle = session.GetCircle(id);
        await writer.SettleAsync(circle, cancellation);
        if (circle.State.Roster is { } roster && roster.RoleOf(session.Self) != CircleRole.Unspecified)
        {
            await writer.AppendAsync(
                circle, () => Task.FromResult(new EntryDraft(new EntryBody { Change = change })), cancellation);
            return;
        }

        if (change.Action != RosterAction.Join)
        {
            throw new VivimException(ErrorReason.CircleUnknown.Name, "you are not in the circle");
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
