using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Limits;

/// <summary>Why a call is not served now.</summary>
/// <param name="Message">A sentence for a person.</param>
internal sealed record LimitRefusal(ErrorReason Reason, string Message, ErrorMetadata? Metadata = null)
{
    /// <summary>All places for connections are taken.</summary>
    public static LimitRefusal Connections { get; } = new(
        ErrorReason.ConnectionsLimited, "there are too many connections, from this address or in all: use fewer, or try again shortly");

    /// <summary>The address has as many calls under way as it may.</summary>
    public static LimitRefusal Calls { get; } = new(
        ErrorReason.CallsLimited, "too many calls and streams are under way, from this address or in all: end some, or try again shortly");

    /// <summary>There are not enough bytes for the answer.</summary>
    public static LimitRefusal Answers { get; } = new(
        ErrorReason.AnswersLimited, "too many answers wait to be read, from this address or in all: read them, or try again shortly");

    /// <summary>The caller has made as many calls as it may for now.</summary>
    public static LimitRefusal Rate { get; } = new(ErrorReason.RateLimited, "this caller makes too many calls: try again shortly");

    /// <summary>The connection has as many streams as it may.</summary>
    public static LimitRefusal Streams(int limit) => new(
        ErrorReason.StreamsLimited,
        $"a connection has at most {limit} streams: end one, or open another connection",
        ErrorMetadata.OfLimit(limit, "streams"));

    /// <summary>To be thrown.</summary>
    public CallRefusedException ToException() => Reason.Because(Message, Metadata);
}
