using Google.Protobuf;
using Vivim.Devices.Crypto;
using Vivim.Mls;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>
/// Applies other devices' commits and welcomes. Any member may commit, and a home cannot check a commit. So
/// <see cref="GroupWriter"/> checks every leaf before it encrypts, and restarts a group that has broken.
/// </summary>
internal static class GroupFollower
{
    public static void Follow(DeviceSession session, LocalCircle circle, CircleEntry entry, ulong sequence)
    {
        if (circle.Kind.IsAudience() || entry.Body.Packet is not { } packet) return;
        var state = circle.State;
        if (packet.IsRestart)
        {
            circle.Group = null;
            state.NeedsRestart = false;
        }
        else if (packet.Epoch != state.Epoch)
        {
            circle.LoseGroup();
        }

        state.Epoch = packet.Epoch;
        try
        {
            if (TryJoin(session, circle, packet)) circle.NoteNewLeaf(sequence);
            else ProcessCommit(session, circle, entry, packet);
        }
        catch (MlsException e)
        {
            session.Report.Warnings.Add(
                $"a commit of {entry.Sender} to the circle {circle.Id[..12]} is refused: {e.Message}");
            circle.Group = null;
            state.NeedsRestart = true;
        }
    }

    /// <summary>Whether a leaf is the one that has signed an entry.</summary>
    public static bool IsSigner(GroupMember leaf, CircleEntry entry, string chainId) =>
        entry.Body.Installation.Span.SequenceEqual(leaf.SignatureKey)
        && LeafCredential.Verify(leaf.Identity, leaf.SignatureKey, chainId) == new LeafCredential(
            entry.Body.Sender, entry.Key);

    /// <summary>A leaf of a replaced installation still reads, until the new one is welcomed.</summary>
    private static bool TryJoin(DeviceSession session, LocalCircle circle, CirclePacket packet)
    {
        if (packet.Welcome.IsEmpty
            || MlsGroup.Join(packet.Welcome.Span, session.Installation.ListPackages()) is not { } joined)
        {
            return false;
        }

        if (Convert.ToHexStringLower(joined.GroupId) != circle.Id)
        {
            throw new MlsException("the welcome is for another circle");
        }

        circle.Group = joined;
        circle.State.NeedsRestart = false;
        circle.State.Committer = ByteString.Empty;
        return true;
    }

    private static void ProcessCommit(DeviceSession session, LocalCircle circle, CircleEntry entry, CirclePacket packet)
    {
        if (packet.Commit.IsEmpty || circle.Group is not { } group) return;
        if (IsSigner(group.Self, entry, session.ChainId))
        {
            // Only the copy that has made this commit has its secrets.
            circle.Group = null;
            return;
        }

        var (sender, next) = group.ProcessCommit(packet.Commit.Span);
        if (!IsSigner(sender, entry, session.ChainId)) throw new MlsException("another leaf has made the commit");
        circle.Group = next;
    }
}
