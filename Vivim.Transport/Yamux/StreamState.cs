namespace Vivim.Transport.Yamux;

/// <summary>What <see cref="YamuxCore"/> knows of one stream.</summary>
internal sealed class StreamState(uint id, bool isInbound)
{
    /// <summary>Both windows begin at this size (libp2p/specs, yamux, "Flow Control").</summary>
    public const int InitialWindowBytes = 256 << 10;

    public uint Id => id;

    public bool IsInbound { get; } = isInbound;

    public ByteQueue Unread { get; } = new();

    public ByteQueue Unsent { get; } = new();

    /// <summary>The bytes that this side may still send.</summary>
    public long SendCredit { get; set; } = InitialWindowBytes;

    /// <summary>The bytes that the peer may still send.</summary>
    public int ReceiveCredit { get; set; } = InitialWindowBytes;

    /// <summary>The limit on <see cref="ReceiveCredit"/> and <see cref="Unread"/> together.</summary>
    public int WindowBytes { get; set; } = InitialWindowBytes;

    /// <summary>The room in the window that the peer has not been told of. It is 0 if no reader expects more bytes.</summary>
    public int CreditOwed => IsOver || HasReceivedFin || ReleasedAtTick is not null ? 0 : WindowBytes - ReceiveCredit - Unread.Length;

    /// <summary>When this side last gave credit, or null if it has given none.</summary>
    public TimeSpan? CreditedAt { get; set; }

    /// <summary>Whether the peer knows the stream. An outbound stream may have to wait for its SYN.</summary>
    public bool IsAnnounced { get; set; } = isInbound;

    public bool AwaitsAck { get; set; }

    /// <summary>Whether the stream waits in the queue of senders.</summary>
    public bool IsScheduled { get; set; }

    public bool IsWriteClosed { get; set; }

    public bool HasSentFin { get; set; }

    public bool HasReceivedFin { get; set; }

    /// <summary>Why the stream is broken, or null.</summary>
    public string? Failure { get; set; }

    /// <summary>The tick at which the stream's user let go of it, or null while it has a user.</summary>
    public long? ReleasedAtTick { get; set; }

    /// <summary>Whether no frame of the stream will travel any more.</summary>
    public bool IsOver => Failure is not null || (HasSentFin && HasReceivedFin);

    /// <summary>Whether the stream has a frame to send now.</summary>
    public bool CanSend => IsAnnounced && Failure is null && (Unsent.Length > 0 ? SendCredit > 0 : IsWriteClosed && !HasSentFin);
}
