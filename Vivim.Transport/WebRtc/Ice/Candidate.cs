using System.Net;

namespace Vivim.Transport.WebRtc.Ice;

/// <summary>
/// How an end has come by an address. The values are the type preferences of RFC 8445, section 5.1.2.2.
/// </summary>
internal enum CandidateKind
{
    Relayed = 0,
    ServerReflexive = 100,
    PeerReflexive = 110,
    Host = 126,
}

/// <summary>A UDP address at which an end may be reached.</summary>
internal sealed record Candidate(CandidateKind Kind, IPEndPoint Address, uint Priority)
{
    /// <param name="rank">0 for the best candidate of its kind.</param>
    public static uint ComputePriority(CandidateKind kind, int rank) =>
        ((uint)kind << 24) | ((uint)(ushort.MaxValue - rank) << 8) | byte.MaxValue;
}

/// <summary>What one end's connectivity checks are named and signed with.</summary>
internal sealed record IceCredentials(string Fragment, string Password);

/// <summary>
/// A way to the other end. An association has one socket for all its own addresses, so no local address is part of it.
/// </summary>
/// <param name="Relay">This end's TURN server, or null if datagrams go straight from the socket.</param>
internal sealed record IcePath(IPEndPoint Remote, IPEndPoint? Relay = null);
