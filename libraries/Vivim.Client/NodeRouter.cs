using System.Runtime.CompilerServices;
using Grpc.Core;

namespace Vivim.Client;

/// <summary>Lets one generated client call several nodes. A call's headers identify its attempt, and so its node.</summary>
internal sealed class NodeRouter : CallInvoker
{
    private readonly ConditionalWeakTable<Metadata, CallAttempt> attempts = [];

    public void Add(CallAttempt attempt) => attempts.Add(attempt.Headers, attempt);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        if (RepeatRules.NeedsOneNode(method))
        {
            throw new VivimException(
                "ONE_NODE_NEEDED", $"{method.Name} depends on the node that is called: give only that node's address");
        }

        var attempt = Find(options);
        attempt.IsRepeatable = RepeatRules.IsRepeatable(method, request);
        return attempt.Node.Invoker.AsyncUnaryCall(method, host, options, request);
    }

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Find(options).Node.Invoker.AsyncServerStreamingCall(method, host, options, request);

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        Find(options).Node.Invoker.AsyncDuplexStreamingCall(method, host, options);

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        Find(options).Node.Invoker.AsyncClientStreamingCall(method, host, options);

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        throw new NotSupportedException("The client makes no blocking calls.");

    private CallAttempt Find(CallOptions options) =>
        options.Headers is { } headers && attempts.TryGetValue(headers, out var attempt)
            ? attempt
            : throw new InvalidOperationException("A call needs the options of a CallAttempt.");
}
