using Vivim.Protocol.Peers;

namespace Vivim.Transport.Nat;

/// <summary>
/// Keeps two nodes that have dialled each other's relays from leading a punch at once. Both punches would share one
/// pair of ports, so both sides could end up as the handshake's server. The lower peer id wins. Thread-safe.
/// </summary>
internal sealed class PunchRoles(PeerId self)
{
    private readonly Lock gate = new();
    private readonly List<(PeerId Peer, bool IsLeader)> taken = [];

    /// <returns>False if another punch with this peer must end first.</returns>
    public bool TryTake(PeerId peer, bool isLeader)
    {
        lock (gate)
        {
            var isBlocked = isLeader
                ? taken.Exists(role => role.Peer == peer)
                : taken.Contains((peer, IsLeader: true)) && string.CompareOrdinal(self.Value, peer.Value) < 0;
            if (!isBlocked) taken.Add((peer, isLeader));
            return !isBlocked;
        }
    }

    public void Release(PeerId peer, bool isLeader)
    {
        lock (gate) taken.Remove((peer, isLeader));
    }
}
