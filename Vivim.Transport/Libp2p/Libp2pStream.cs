using Vivim.Protocol.Encoding;
using Vivim.Transport.Connections;
using Vivim.Transport.Multistream;
using Vivim.Transport.Yamux;

namespace Vivim.Transport.Libp2p;

/// <summary>A yamux stream with its protocol.</summary>
/// <param name="proposed">The protocol whose confirmation is still to be read, or null for an inbound stream.</param>
internal sealed class Libp2pStream(IConnection connection, YamuxStream inner, string? proposed) : PeerStream
{
    private bool isConfirmed = proposed is null;

    public override IConnection Connection => connection;

    public override async ValueTask Confirm(CancellationToken cancellation)
    {
        if (isConfirmed || proposed is null) return;
        try
        {
            isConfirmed = await Negotiation.Confirm(inner, proposed, cancellation);
        }
        catch (MalformedException e)
        {
            inner.Reset();
            throw new IOException($"the peer's answer to {proposed} is malformed: {e.Message}", e);
        }

        if (isConfirmed) return;
        inner.Reset();
        throw new ProtocolRefusedException(proposed);
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        isConfirmed ? inner.ReadAsync(buffer, cancellationToken) : ConfirmAndRead(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        inner.WriteAsync(buffer, cancellationToken);

    public override void CloseWrite() => inner.CloseWrite();

    public override void Reset() => inner.Reset();

    protected override void Dispose(bool disposing)
    {
        if (disposing) inner.Dispose();
        base.Dispose(disposing);
    }

    private async ValueTask<int> ConfirmAndRead(Memory<byte> buffer, CancellationToken cancellation)
    {
        await Confirm(cancellation);
        return await inner.ReadAsync(buffer, cancellation);
    }
}
