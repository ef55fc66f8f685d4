using Grpc.Core;
using Grpc.Core.Interceptors;
using Vivim.Gateway.Limits;
using Vivim.Gateway.Telemetry;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Errors;

/// <summary>
/// Stands before every method of every service, in gRPC and in JSON: a fault of the node reaches the caller with a code and a reason, and
/// the log with what happened. A caller who has gone is no fault.
/// </summary>
internal sealed class FailureInterceptor(ILogger<FailureInterceptor> log) : Interceptor
{
    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation) =>
        Guard(context, () => continuation(request, context));

    public override Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        ServerCallContext context,
        ClientStreamingServerMethod<TRequest, TResponse> continuation) =>
        Guard(context, () => continuation(new Requests<TRequest>(requestStream), context));

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation) =>
        Guard(context, () => Streamed(continuation(request, responseStream, context)));

    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation) =>
        Guard(context, () => Streamed(continuation(new Requests<TRequest>(requestStream), responseStream, context)));

    private static async Task<bool> Streamed(Task call)
    {
        await call;
        return true;
    }

    private async Task<T> Guard<T>(ServerCallContext context, Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (Exception e) when (e.GetBaseException() is RpcException refused)
        {
            throw new RpcException(refused.Status, refused.Trailers);
        }
        catch (Exception e)
        {
            var refusal = CallFailure.Explain(e, context.Method, log, context.CancellationToken);
            if (context.GetHttpContext() is var http && CallForm.IsJson(http)) refusal.WriteRetryAfterTo(http);
            var failure = refusal.ToStatus().ToRpcException();
            if (failure.StatusCode is StatusCode.Internal or StatusCode.Unavailable or StatusCode.DataLoss
                || refusal.Reason == ErrorReason.DiskFull)
            {
                PartCalls.MarkFailed(http);
            }

            throw failure;
        }
    }

    /// <summary>When a caller resets its stream, a read can fail before the server has cancelled the call's token.</summary>
    private sealed class Requests<T>(IAsyncStreamReader<T> inner) : IAsyncStreamReader<T>
    {
        public T Current => inner.Current;

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            try
            {
                return await inner.MoveNext(cancellationToken);
            }
            catch (IOException)
            {
                throw ErrorReason.CallCancelled.Because("the caller has broken off its stream");
            }
        }
    }
}
