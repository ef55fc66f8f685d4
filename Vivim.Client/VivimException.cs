using Grpc.Core;
using Vivim.Protocol;

namespace Vivim.Client;

/// <summary>The node refused, a transaction failed, or there was no answer.</summary>
public sealed class VivimException : Exception
{
    /// <summary>The reason when no node answered at all.</summary>
    public const string Unreachable = "NODE_UNREACHABLE";

    /// <summary>The reasons that a node gives when it has no capacity for a call (docs/spec/errors.md).</summary>
    private static readonly string[] NoRoom = ["CONNECTIONS_LIMITED", "CALLS_LIMITED", "ANSWERS_LIMITED", "RATE_LIMITED"];

    public VivimException(string reason, string message, Exception? inner = null)
        : base(message, inner) => Reason = reason;

    /// <summary>The reason in upper snake case, e.g. NONCE_STALE. It comes from the ErrorInfo, or else from the gRPC status.</summary>
    public string Reason { get; }

    /// <summary>True if no answer arrived, so the request may or may not have taken effect. Retry with the same bytes.</summary>
    public bool OutcomeUnknown { get; private init; }

    /// <summary>The retry delay that the node asked for when it had no capacity for the call. Null for every other failure.</summary>
    public TimeSpan? RetryAfter { get; private init; }

    /// <summary>True if the outcome is unknown or the node had no capacity for the call. A retry with the same bytes may succeed.</summary>
    public bool IsTransient => OutcomeUnknown || IsNoRoom;

    /// <summary>True if the node had no capacity for the call and executed none of it.</summary>
    internal bool IsNoRoom => NoRoom.Contains(Reason);

    /// <summary>The node's chain id if a limit caused the refusal, otherwise null.</summary>
    internal string? ChainId { get; private init; }

    /// <summary>Reads a failed call's status and its google.rpc.ErrorInfo.</summary>
    /// <param name="node">The node that was called.</param>
    internal static VivimException From(RpcException e, Uri node)
    {
        var status = e.GetRpcStatus();
        if (status?.GetDetail<Google.Rpc.ErrorInfo>() is { } info)
        {
            var delay = NoRoom.Contains(info.Reason) ? status.GetDetail<Google.Rpc.RetryInfo>()?.RetryDelay?.ToTimeSpan() : null;
            return new VivimException(info.Reason, e.Status.Detail, e)
            {
                OutcomeUnknown = IsUnknown(e),
                RetryAfter = delay,
                ChainId = info.Metadata.GetValueOrDefault("chainId"),
            };
        }

        return e.StatusCode == StatusCode.Unavailable
            ? new VivimException(Unreachable, $"no node answers at {node.OriginalString}; start one with: ./vivim node", e)
            {
                OutcomeUnknown = true,
            }
            : new VivimException(UpperSnakeCase.Of(e.StatusCode.ToString()), MessageOf(e.Status, node), e)
            {
                OutcomeUnknown = IsUnknown(e),
            };
    }

    /// <summary>The node's error message, or a fallback if there is none, as after a timeout.</summary>
    private static string MessageOf(Status status, Uri node) =>
        status.Detail.Length > 0 ? status.Detail
        : status.StatusCode == StatusCode.DeadlineExceeded
            ? $"the node at {node.OriginalString} did not answer in time: it may be busy, try again"
        : $"the node at {node.OriginalString} has ended the call with {status.StatusCode}";

    /// <summary>Detects a timeout, an unreachable node or a broken connection, however the network stack reports it.</summary>
    private static bool IsUnknown(RpcException e)
    {
        if (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded) return true;
        for (var cause = e.Status.DebugException; cause is not null; cause = cause.InnerException)
        {
            if (cause is IOException or HttpRequestException) return true;
        }

        return false;
    }
}
