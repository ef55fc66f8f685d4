namespace Vivim.Transport.Connections;

/// <summary>
/// What strangers may take. Protected peers count towards none of the limits on connections, so strangers cannot fill their places.
/// </summary>
public sealed record ConnectionLimits
{
    /// <summary>The unread bytes that one connection of a stranger may hold.</summary>
    public const int StrangerUnreadBytes = 8 << 20;

    /// <summary>The unread bytes that one connection of a protected peer may hold.</summary>
    public const int ProtectedUnreadBytes = 64 << 20;

    /// <summary>Two peers that dial each other have two connections. A further one replaces the oldest.</summary>
    public const int MaxPerPeer = 2;

    /// <summary>Above this many connections of strangers, the least useful are closed until <see cref="LowWater"/> remain.</summary>
    public int HighWater { get; init; } = HighWaterFor(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>Three quarters of <see cref="HighWater"/>.</summary>
    public int LowWater => HighWater - (HighWater / 4);

    /// <summary>Connections of strangers from one IPv4 address or IPv6 /48 network.</summary>
    public int MaxPerAddress { get; init; } = 16;

    /// <summary>New connections a second from one address. A peer is known only after its handshake, so this holds for all peers.</summary>
    public int HandshakesPerSecond => 4 * MaxPerAddress;

    /// <summary>Inbound handshakes under way. A further one displaces the oldest of the address that has the most.</summary>
    public int MaxHandshakes { get; init; } = 256;

    /// <summary>Streams that a peer may have open on one connection.</summary>
    public int MaxStreams { get; init; } = 256;

    /// <summary>How fast the node reads one connection of a stranger. Each frame and each new stream counts for extra bytes.</summary>
    public long StrangerBytesPerSecond { get; init; } = 16 << 20;

    /// <summary>A connection that is read faster than this counts as busy.</summary>
    public const int BusyBytesPerSecond = 32 << 10;

    /// <summary>How fast the node reads one connection of a protected peer.</summary>
    public long ProtectedBytesPerSecond { get; init; } = 256 << 20;

    /// <summary>The time for a dial with its handshake, for an inbound handshake, and for a new stream to name its protocol.</summary>
    public TimeSpan HandshakeLimit { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The rate for each stranger while so many are busy. Together they get the full rate of four.</summary>
    public long StrangerShare(int busy) => Math.Max(2 * BusyBytesPerSecond, StrangerBytesPerSecond / Math.Max(4, busy) * 4);

    /// <summary>As many strangers as a quarter of the memory holds if each fills its buffers, from 16 to 1,024.</summary>
    public static int HighWaterFor(long memoryBytes) => (int)Math.Clamp(memoryBytes / 4 / StrangerUnreadBytes, 16, 1_024);
}
