using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Social.Messaging.Arrivals;

/// <summary>What an entry is to its readers, as far as an operator can tell.</summary>
public enum ArrivalKind
{
    /// <summary>Something to read.</summary>
    Message,

    /// <summary>The start of a call.</summary>
    Call,

    /// <summary>An invitation to the circle.</summary>
    Invitation,
}

/// <summary>A new entry of a chat, of which its readers may want to hear at once.</summary>
/// <param name="IsDirect">Whether the chat is that of two people.</param>
public sealed record Arrival(string Circle, bool IsDirect, ulong Sequence, string Sender, ArrivalKind Kind)
{
    /// <summary>When the circle's home has taken the entry, in Unix milliseconds.</summary>
    public required long TimeMs { get; init; }

    /// <summary>When the message expires, in Unix milliseconds, or 0.</summary>
    public long ExpiresMs { get; init; }

    /// <summary>Returns null for an entry that should wake nobody.</summary>
    internal static Arrival? Find(CircleEntry entry, ulong sequence, long timeMs, CircleKind circle)
    {
        var body = entry.Body;
        var isDirect = circle == CircleKind.Direct;
        if ((!isDirect && !circle.IsNamed()) || Classify(entry, circle) is not { } kind) return null;
        return new Arrival(body.Circle, isDirect, sequence, body.Sender, kind) { TimeMs = timeMs, ExpiresMs = body.ExpiresMs };
    }

    private static ArrivalKind? Classify(CircleEntry entry, CircleKind circle)
    {
        var body = entry.Body;
        if (body.Change is { Action: RosterAction.Invite, IsMerge: false }) return ArrivalKind.Invitation;
        if (body.Packet is null || entry.Message.Payload.IsEmpty) return null;
        return body.Packet.PushHint switch
        {
            PushHint.Silent => null,

            // Anybody can join a public circle, so its calls do not ring.
            PushHint.Call when circle != CircleKind.Public => ArrivalKind.Call,
            _ => ArrivalKind.Message,
        };
    }
}
