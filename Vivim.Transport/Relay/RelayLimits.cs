namespace Vivim.Transport.Relay;

/// <summary>The quotas of a node that relays for others. hocon/vivim.conf explains the settings.</summary>
internal sealed record RelayLimits
{
    /// <summary>Reservations from one IPv4 address or IPv6 /48 network.</summary>
    public const int MaxReservationsPerAddress = 8;

    /// <summary>Circuits that end at one peer, and that begin at one address.</summary>
    public const int MaxCircuitsPerPeer = 16, MaxCircuitsPerAddress = 32;

    public static readonly TimeSpan ReservationTime = TimeSpan.FromHours(1);

    public int MaxReservations { get; init; } = 128;

    public int MaxCircuits { get; init; } = 256;

    /// <summary>What a circuit carries in each direction.</summary>
    public long CircuitBytes { get; init; } = 1L << 30;

    public TimeSpan CircuitTime { get; init; } = TimeSpan.FromHours(1);
}
