using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vivim.Gateway.Errors;
using Vivim.Gateway.Limits;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Json;

/// <summary>
/// Sends a JSON stream as server-sent events (WHATWG HTML §9.2) if the caller accepts them. An event's id is the cursor to resume at.
/// So a browser's EventSource goes on without a gap after a broken connection.
/// </summary>
internal sealed class ServerSentEvents : Interceptor
{
    public override async Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation)
    {
        var http = context.GetHttpContext();
        if (!CallForm.IsEventStream(http))
        {
            await continuation(request, responseStream, context);
            return;
        }

        if (http.Request.Headers["Last-Event-ID"] is [{ Length: > 0 } cursor])
            ((IMessage)request).Descriptor.FindFieldByName("from")?.Accessor.SetValue((IMessage)request, cursor);
        try
        {
            await continuation(request, new Writer<TResponse>(http.Response), context);
            Announce(http.Response);
        }
        catch (RpcException e) when (e.GetRpcStatus() is { } status && (http.Response.HasStarted || IsTemporary(status)))
        {
            if (!http.RequestAborted.IsCancellationRequested) await status.WriteEventTo(http);
        }
    }

    private static bool IsTemporary(Google.Rpc.Status status) => status.GetDetail<Google.Rpc.RetryInfo>() is not null;

    /// <summary>It is called as late as possible, because a lasting error before the first message is plain JSON.</summary>
    private static void Announce(HttpResponse response)
    {
        if (!response.HasStarted) (response.ContentType, response.Headers.CacheControl) = (CallForm.EventStream, "no-store");
    }

    /// <summary>Null for a stream without cursors.</summary>
    private static string? CursorAfter(IMessage message) => message switch
    {
        SubscribeEventsResponse item => item.Event?.NextCursor ?? item.Progress,
        FeedEvent item => item.Post is { } post ? $"{EventCursor.Parse(post.Cursor).Next()}" : item.Progress,
        _ => null,
    };

    private sealed class Writer<T>(HttpResponse response) : IServerStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(T message) => WriteAsync(message, response.HttpContext.RequestAborted);

        public Task WriteAsync(T message, CancellationToken cancellationToken)
        {
            Announce(response);
            var item = (IMessage)message!;
            var id = CursorAfter(item) is { } cursor ? $"id: {cursor}\n" : "";
            return response.WriteAsync($"{id}data: {RpcErrors.Json.Format(item)}\n\n", cancellationToken);
        }
    }
}
