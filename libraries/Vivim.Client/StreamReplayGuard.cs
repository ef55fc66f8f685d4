using System.Net;

namespace Vivim.Client;

/// <summary>
/// Fails a call whose request stream HttpClient sends a second time, as it does after a GOAWAY from a node or proxy.
/// gRPC goes on writing to the first connection, so the node would get no message, and both sides would wait for ever.
/// </summary>
internal sealed class StreamReplayGuard(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    /// <summary>The methods that take a stream. A single message is replayed whole.</summary>
    private static readonly string[] Paths = ["/vivim.v1.Chain/SubmitMany", "/vivim.v1.Content/UploadChunks"];

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.Content is { } content && Paths.Contains(request.RequestUri?.AbsolutePath))
        {
            request.Content = new SingleUseContent(content);
        }

        return base.SendAsync(request, cancellationToken);
    }

    private sealed class SingleUseContent : HttpContent
    {
        private readonly HttpContent content;
        private bool isUsed;

        public SingleUseContent(HttpContent content)
        {
            this.content = content;
            Headers.ContentType = content.Headers.ContentType;
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            Interlocked.Exchange(ref isUsed, true)
                ? Task.FromException(new IOException("the connection was closed before the node took the call"))
                : content.CopyToAsync(stream, context);

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) content.Dispose();
            base.Dispose(disposing);
        }
    }
}
