namespace Vivim.Transport.Http;

/// <summary>The bodies of one HTTP request and its response, as one stream in both directions.</summary>
/// <param name="onClose">Ends the request. Null if its owner waits for <see cref="OwnedStream.Closed"/>.</param>
internal sealed class BodyStream(Stream incoming, Stream outgoing, Action? onClose) : OwnedStream
{
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            return await incoming.ReadAsync(buffer, cancellationToken);
        }
        catch (Exception e) when (IsBreak(e, cancellationToken))
        {
            throw Broken(e);
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            await outgoing.WriteAsync(buffer, cancellationToken);
            await outgoing.FlushAsync(cancellationToken);
        }
        catch (Exception e) when (IsBreak(e, cancellationToken))
        {
            throw Broken(e);
        }
    }

    protected override Task Shutdown() => onClose is null ? Task.CompletedTask : Task.Run(onClose);

    /// <summary>Kestrel and HttpClient report an aborted request in several ways, even as a cancellation.</summary>
    private static bool IsBreak(Exception failure, CancellationToken cancellation) =>
        failure is OperationCanceledException
            ? !cancellation.IsCancellationRequested
            : failure is IOException or HttpRequestException or InvalidOperationException;

    private static EndOfStreamException Broken(Exception cause) => new("the HTTP request has ended", cause);
}
