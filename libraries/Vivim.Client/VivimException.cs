using System.Net.Sockets;
using Grpc.Core;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Client;

/// <summary>The node refused, a transaction failed, or there was no answer.</summary>
public sealed class VivimException : Exception
{
    /// <summary>The reason when no node answered at all.</summary>
    public const string Unreachable = "NODE_UNREACHABLE";

    /// <summary>The reason when a client's addresses belong to different chains or operators.</summary>
    public const string NodesDiffer = "NODES_DIFFER";

    /// <summary>The HTTP/2 error with which a port for HTTP/1.1 answers (RFC 9113 §7).</summary>
    private const long Http11Required = 0xd;

    /// <summary>The reasons that a node gives when it has no capacity for a call (docs/reference/errors.md).</summary>
    private static readonly string[] NoRoom = ["CONNECTIONS_LIMITED", "CALLS_LIMITED", "ANSWERS_LIMITED", "RATE_LIMITED"];

    /// <summary>Creates a failure that has no metadata.</summary>
    public VivimException(string reason, string message, Exception? inner = null)
        : base(message, inner) => Reason = reason;

    /// <summary>The reason in upper snake case, e.g. NONCE_STALE. It comes from the ErrorInfo, or else from the gRPC status.</summary>
    public string Reason { get; }

    /// <summary>True if no answer arrived, so the request may or may not have taken effect. Retry with the same bytes.</summary>
    public bool OutcomeUnknown { get; private init; }

    /// <summary>The values that the node sent with the reason, such as the next free nonce. docs/reference/errors.md lists them.</summary>
    public ErrorMetadata Metadata { get; private init; } = ErrorMetadata.None;

    /// <summary>The id under which the node logs the refused call. Null if the failure is not the node's error for a call.</summary>
    public string? RequestId { get; private init; }

    /// <summary>How long the node asks the caller to wait before it tries again. Null if waiting does not help.</summary>
    public TimeSpan? RetryAfter { get; private init; }

    /// <summary>True if the outcome is unknown or the node had no capacity for the call. A retry with the same bytes may succeed.</summary>
    public bool IsTransient => OutcomeUnknown || IsNoRoom;

    /// <summary>True if no attempt of the call has got a connection, so that no node has seen the request.</summary>
    public bool WasNeverSent { get; internal set; }

    /// <summary>True if the node had no capacity for the call and executed none of it.</summary>
    internal bool IsNoRoom => NoRoom.Contains(Reason);

    /// <summary>True if the node or its cluster cannot serve for now. A failure of a provider or a peer is no outage.</summary>
    internal bool IsOutage => OutcomeUnknown && Reason is not
        ("CONTENT_UNAVAILABLE" or "HOME_UNREACHABLE" or "NOT_YET_CERTIFIED" or "PROVIDER_BROKE_OFF" or "PROVIDER_UNAVAILABLE");

    /// <summary>True if something that all nodes share has failed, so that another node is unlikely to do better.</summary>
    internal bool IsClusterOutage => Reason is "DATABASE_UNAVAILABLE" or "OUTCOME_UNKNOWN" or "POOL_SILENT" or "WORKER_AWAY";

    /// <summary>True if no connection was made, so that the request has reached no node.</summary>
    internal bool IsUnsent => (InnerException as RpcException)?.Status.DebugException
        is SocketException { SocketErrorCode: SocketError.ConnectionRefused or SocketError.HostNotFound }
        or HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError };

    /// <summary>Reads why the node has refused or dropped a transaction.</summary>
    public static VivimException From(Protocol.V1.Refused refused) => new(refused.Reason, refused.Message)
    {
        OutcomeUnknown = refused.Reason == ErrorReason.OutcomeUnknown.Name,
        Metadata = ErrorMetadata.FromMap(refused.Metadata),
        RetryAfter = refused.RetryDelayMs == 0 ? null : TimeSpan.FromMilliseconds(Math.Min(refused.RetryDelayMs, int.MaxValue)),
    };

    /// <summary>None of several nodes serves. An earlier attempt of the call may have reached one.</summary>
    internal static VivimException ForNoNode(string message) => new(Unreachable, message) { OutcomeUnknown = true };

    /// <summary>Reads a failed call's status and its google.rpc.ErrorInfo.</summary>
    /// <param name="node">The node that was called.</param>
    internal static VivimException From(RpcException e, Uri node)
    {
        var status = e.GetRpcStatus();
        if (status?.GetDetail<Google.Rpc.ErrorInfo>() is { } info)
        {
            return new VivimException(info.Reason, e.Status.Detail, e)
            {
                OutcomeUnknown = IsUnknown(e),
                Metadata = ErrorMetadata.FromMap(info.Metadata),
                RequestId = status.GetDetail<Google.Rpc.RequestInfo>()?.RequestId,
                RetryAfter = status.GetDetail<Google.Rpc.RetryInfo>()?.RetryDelay?.ToTimeSpan(),
            };
        }

        // A checkout's launcher sets the variable.
        var vivim = Environment.GetEnvironmentVariable("_VIVIM_COMMAND") ?? "vivim";
        var remedy = node.IsLoopback ? $"start one with: {vivim} node" : "check the address and the network";
        return IsUnreachable(e)
            ? new VivimException(Unreachable, $"no node answers at {node.OriginalString}; {remedy}", e)
            {
                OutcomeUnknown = true,
            }
            : new VivimException(UpperSnakeCase.Of(e.StatusCode.ToString()), MessageOf(e.Status, node), e)
            {
                OutcomeUnknown = IsUnknown(e),
            };
    }

    /// <summary>A handshake that takes too long ends as a cancellation without a detail. A caller's cancellation has one.</summary>
    private static bool IsUnreachable(RpcException e) => e.StatusCode == StatusCode.Unavailable
        || e.Status is { StatusCode: StatusCode.Cancelled, Detail: "", DebugException: OperationCanceledException };

    /// <summary>The node's error message, or a fallback if there is none, as after a timeout.</summary>
    private static string MessageOf(Status status, Uri node) =>
        status.DebugException is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } tls
            ? $"TLS with {node.OriginalString} has failed: {tls.GetBaseException().Message.TrimEnd('.')}; "
                + "check the port, and name a private authority in SSL_CERT_FILE"
        : status.DebugException?.GetBaseException() is HttpProtocolException { ErrorCode: Http11Required }
            ? $"{node.OriginalString} does not speak gRPC: use the node's gRPC port, by default 8081, and not its HTTP port"
        : status.Detail.Length > 0 ? status.Detail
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
