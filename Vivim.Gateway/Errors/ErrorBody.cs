using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Vivim.Gateway.Errors;

/// <summary>The body of an answer, which lets the node amend the framework's errors. It keeps back the transcoder's JSON.</summary>
/// <param name="completing">Runs before the framework ends an answer by itself, as it does at a deadline.</param>
internal sealed class ErrorBody(IHttpResponseBodyFeature server, HttpResponse response, Action? completing = null)
    : IHttpResponseBodyFeature, IDisposable
{
    private MemoryStream? written;

    // The transcoder sets the status, then asks for the stream. Whoever writes otherwise uses the writer.
    public Stream Stream => written ?? (IsError ? written = new MemoryStream() : server.Stream);

    public PipeWriter Writer => server.Writer;

    private bool IsError => response is { StatusCode: >= StatusCodes.Status400BadRequest, HasStarted: false };

    public void DisableBuffering() => server.DisableBuffering();

    public Task StartAsync(CancellationToken cancellationToken = default) => server.StartAsync(cancellationToken);

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        server.SendFileAsync(path, offset, count, cancellationToken);

    public Task CompleteAsync()
    {
        completing?.Invoke();
        return server.CompleteAsync();
    }

    /// <summary>What was kept back; null where nothing was.</summary>
    public byte[]? TakeWritten() => written?.ToArray();

    public void Dispose() => written?.Dispose();
}
